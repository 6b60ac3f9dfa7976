// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.core.model.HealthCheck.Count;
import io.roster.server.core.model.HealthCheck.Http;
import io.roster.server.core.model.HealthCheck.StatusRange;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Durations;
import io.roster.server.text.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads health checks, each with one parser. Not thread-safe. */
final class HealthCheckParser {

    private static final Pattern STATUSES = Pattern.compile("([1-5][0-9]{2})(?:-([1-5][0-9]{2}))?");
    private static final Pattern COUNT = Pattern.compile("([0-9]{1,2})(?:/([0-9]{1,2}))?");

    /** RFC 9110, section 5.6.2: the characters of a header's name. */
    private static final Pattern HEADER_NAME = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");

    /** Printable ASCII: above all no line end, which would begin another header or request. */
    private static final Pattern PRINTABLE = Pattern.compile("[ -~]*");

    private static final Pattern PATH = Pattern.compile("/[!-~]*");

    /** A name or an IP address, with or without a port. */
    private static final Pattern AUTHORITY = Pattern.compile("([\\w.-]+|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?");

    private static final long MIN_INTERVAL_MS = 1_000;
    private static final long MAX_INTERVAL_MS = 3_600_000;
    private static final long MIN_TIMEOUT_MS = 10;
    private static final long MAX_TIMEOUT_MS = 10_000;

    /** The most results that can be remembered. */
    private static final int MAX_RESULTS = 30;

    private final String field;
    private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private HealthCheck.Type type = HealthCheck.Type.NONE;
    private String target = "";
    private String method = Http.DEFAULT.method();
    private List<StatusRange> statuses = Http.DEFAULT.statuses();
    private int port;
    private long timeoutMs = HealthCheck.DEFAULT_TIMEOUT_MS;
    private long intervalMs = HealthCheck.DEFAULT_INTERVAL_MS;
    private Count fall = HealthCheck.DEFAULT_FALL;
    private Count rise = HealthCheck.DEFAULT_RISE;
    private boolean startsUnhealthy;

    /**
     * @param field the name of the text in errors
     */
    HealthCheckParser(String field) {
        this.field = field;
    }

    /** Reads {@code type:target;name=value;name=value}. */
    HealthCheck parse(String text) {
        List<String> parts = parts(text);
        String first = parts.get(0);
        int colon = first.indexOf(':');
        type = type(colon < 0 ? first : first.substring(0, colon));
        target(colon < 0 ? "" : first.substring(colon + 1));
        for (String part : parts.subList(1, parts.size())) {
            int equals = part.indexOf('=');
            if (equals < 0) {
                throw invalid(part, "name=value");
            }
            option(part.substring(0, equals).trim(), part.substring(equals + 1).trim());
        }
        return check();
    }

    /** The parts between semicolons. A backslash before a semicolon or a backslash takes its meaning away. */
    private static List<String> parts(String text) {
        List<String> parts = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        boolean isEscaped = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isEscaped || (c != ';' && c != '\\')) {
                part.append(c);
                isEscaped = false;
            } else if (c == ';') {
                parts.add(part.toString());
                part.setLength(0);
            } else {
                isEscaped = true;
            }
        }
        parts.add(part.toString());
        return parts;
    }

    /** The text of a value that {@link #parts} reads. */
    static String escape(String value) {
        return value.replace("\\", "\\\\").replace(";", "\\;");
    }

    private HealthCheck check() {
        if (timeoutMs > intervalMs) {
            throw invalid(timeoutMs + " ms", "a timeout of at most the interval, " + intervalMs + " ms");
        }
        return new HealthCheck(
                type,
                target,
                new Http(method, headers, statuses),
                port,
                timeoutMs,
                intervalMs,
                fall,
                rise,
                startsUnhealthy);
    }

    private RegistryException invalid(String value, String expected) {
        return RegistryException.invalid(field, value, expected);
    }

    private HealthCheck.Type type(String name) {
        for (HealthCheck.Type known : HealthCheck.Type.values()) {
            if (known.text().equals(name.trim())) {
                return known;
            }
        }
        throw invalid(name, "none, tcp, http:/path, https:/path, grpc:service or grpcs:service");
    }

    private void target(String text) {
        if (type.isHttp()) {
            target = path(text.isEmpty() ? "/" : text);
        } else if (type.isGrpc()) {
            if (!PRINTABLE.matcher(text).matches()) {
                throw invalid(text, "the name of a gRPC service");
            }
            target = text;
        } else if (!text.isEmpty()) {
            throw invalid(text, type.text() + " without a value; a port is set with ;port=80");
        }
    }

    private String path(String path) {
        if (!PATH.matcher(path).matches()) {
            throw invalid(path, "a path that begins with / and has only printable ASCII characters");
        }
        return path;
    }

    private void option(String name, String value) {
        switch (name) {
            case "interval" -> intervalMs = duration(name, value, MIN_INTERVAL_MS, MAX_INTERVAL_MS);
            case "timeout" -> timeoutMs = duration(name, value, MIN_TIMEOUT_MS, MAX_TIMEOUT_MS);
            case "fall" -> fall = count(name, value);
            case "rise" -> rise = count(name, value);
            case "initial" -> startsUnhealthy = isUnhealthy(value);
            case "port" -> port = port(value);
            case "method", "status", "header" -> httpOption(name, value);
            default ->
                throw invalid(
                        name, "interval, timeout, fall, rise, initial, port or, with http, method, status or header");
        }
    }

    private void httpOption(String name, String value) {
        if (type.isGrpc() && name.equals("header")) {
            authority(value);
            return;
        }
        if (!type.isHttp()) {
            throw invalid(name, name + " only with http or https");
        }
        switch (name) {
            case "method" -> method = method(value);
            case "status" -> statuses = statuses(value);
            default -> header(value);
        }
    }

    /** Reads the only header of a gRPC check. */
    private void authority(String header) {
        header(header);
        String host = headers.get(Http.HOST);
        if (host == null || headers.size() > 1 || !isAuthority(host)) {
            throw invalid("header", "with grpc or grpcs, only Host:name or Host:name:port");
        }
    }

    private static boolean isAuthority(String text) {
        Matcher matcher = AUTHORITY.matcher(text);
        return matcher.matches()
                && (!text.startsWith("[")
                        || (matcher.group(1).contains(":") && Host.address(matcher.group(1)) != null));
    }

    private long duration(String name, String value, long least, long most) {
        long durationMs = Durations.canonicalMillis(value);
        // A member of 0.9 cannot read a check with hours.
        if (durationMs >= least && durationMs <= most && !value.endsWith("h")) {
            return durationMs;
        }
        throw invalid(name + '=' + value, least + "ms to " + most / 1_000 + "s, such as 5s");
    }

    private Count count(String name, String value) {
        Matcher matcher = COUNT.matcher(value);
        if (matcher.matches()) {
            int results = Integer.parseInt(matcher.group(1));
            int of = matcher.group(2) == null ? results : Integer.parseInt(matcher.group(2));
            if (results > 0 && results <= of && of <= MAX_RESULTS) {
                return new Count(results, of);
            }
        }
        throw invalid(
                name + '=' + value, "1 to " + MAX_RESULTS + ", or a fraction such as 3/5 for 3 of the last 5 results");
    }

    private boolean isUnhealthy(String value) {
        if (!value.equals("healthy") && !value.equals("unhealthy")) {
            throw invalid("initial=" + value, "healthy or unhealthy");
        }
        return value.equals("unhealthy");
    }

    private int port(String value) {
        if (value.matches("[0-9]{1,5}")) {
            int number = Integer.parseInt(value);
            if (number > 0 && number <= 65_535) {
                return number;
            }
        }
        throw invalid("port=" + value, "1 to 65535");
    }

    private String method(String value) {
        if (!value.equals("GET") && !value.equals("HEAD")) {
            throw invalid("method=" + value, "GET or HEAD");
        }
        return value;
    }

    private List<StatusRange> statuses(String value) {
        List<StatusRange> ranges = new ArrayList<>();
        for (String range : value.split(",", -1)) {
            Matcher matcher = STATUSES.matcher(range.trim());
            if (!matcher.matches()) {
                throw invalid("status=" + value, "status codes from 100 to 599, such as 200-299,404");
            }
            int first = Integer.parseInt(matcher.group(1));
            int last = matcher.group(2) == null ? first : Integer.parseInt(matcher.group(2));
            if (last < first) {
                throw invalid("status=" + value, "ranges that begin with the lower status");
            }
            ranges.add(new StatusRange(first, last));
        }
        return ranges;
    }

    private void header(String value) {
        int colon = value.indexOf(':');
        String name = colon < 0 ? "" : value.substring(0, colon).trim();
        String content = value.substring(colon + 1).trim();
        if (!HEADER_NAME.matcher(name).matches() || !PRINTABLE.matcher(content).matches()) {
            // The value may be a password, and clients log this error.
            throw invalid("header=" + name, "Name:value in printable ASCII characters, without line ends");
        }
        headers.put(name, content);
    }

    /**
     * Reads the checker of a Nacos cluster.
     *
     * @param checker its fields: {@code type} and, for HTTP, {@code path}, {@code headers} as {@code name:value|name:value}
     *     and {@code expectedResponseCode}
     * @param checkPort the port to connect to; 0: that of the instance
     */
    HealthCheck ofNacos(Map<String, String> checker, int checkPort) {
        String name = checker.getOrDefault("type", "");
        switch (name) {
            case "TCP", "HTTP", "NONE" -> type = HealthCheck.Type.valueOf(name);
            case "MYSQL" ->
                throw invalid(name, "TCP, HTTP or NONE: this server cannot log in to MySQL; TCP checks the port");
            default -> throw invalid(name, "TCP, HTTP or NONE as the type");
        }
        if (type == HealthCheck.Type.HTTP) {
            String path = checker.getOrDefault("path", "");
            target = path(path.isEmpty() ? "/" : path);
            statuses = statuses(checker.getOrDefault("expectedResponseCode", "200"));
            for (String header : checker.getOrDefault("headers", "").split("\\|", -1)) {
                if (!header.isBlank()) {
                    header(header);
                }
            }
            // Nacos skips a header without a value or with a second colon (Http.getCustomHeaders), so it sends the
            // registered name in place of such a Host.
            String host = headers.getOrDefault(Http.HOST, "");
            if (host.isEmpty() || host.contains(":")) {
                headers.remove(Http.HOST);
            }
        }
        // As in Nacos, three equal results in a row decide in both directions.
        port = checkPort;
        timeoutMs = 500;
        rise = new Count(3, 3);
        return check();
    }
}
