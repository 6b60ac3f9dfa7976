// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Lists;
import com.google.common.net.HostAndPort;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.source.SourceAddress;
import io.roster.server.migration.source.SourceLoad;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls the HTTP API of one Nacos server, and logs in when that is needed. Thread: any that may wait. */
final class NacosHttp {
    static final ObjectMapper JSON = new ObjectMapper();

    private static final int CONNECT_TIMEOUT_MS = 3_000;
    private static final int PAGE_SIZE = 10_000;
    private static final int MAX_PAGES = 100;

    /** Roster has the same routes, and another form of version. */
    private static final Pattern RELEASE = Pattern.compile("([123])\\.(\\d{1,3})\\.(\\d{1,3}).*");

    private final SourceAddress address;
    private final HostAndPort server;
    private final SourceLoad load;
    private final NacosLogin login;
    private final PatchRequests patches = new PatchRequests();

    /** The major version whose routes it has; 0 until {@link #open} has found it. */
    private volatile int api;

    private volatile String version = "";

    NacosHttp(SourceAddress address, HostAndPort server, SourceLoad load) {
        this(address, server, load, null);
    }

    private NacosHttp(SourceAddress address, HostAndPort server, SourceLoad load, @Nullable NacosLogin shared) {
        this.address = address;
        this.server = server;
        this.load = load;
        this.login = shared != null ? shared : new NacosLogin(address, this::logIn);
    }

    /** Finds out the version, and logs in. Returns the state of the server. */
    JsonNode open() throws IOException {
        JsonNode state = null;
        for (int tried : address.options().getOrDefault("api", "3").equals("3") ? List.of(3, 2) : List.of(2)) {
            api = tried;
            state = state();
            if (state != null) {
                break;
            }
        }
        if (state == null || !state.has("version")) {
            throw RegistryException.precondition(server
                    + " does not respond like Nacos. Check that the address has the main port, and the"
                    + " context path if that is not /nacos");
        }
        if (api == 2
                && (state.path("version").asText().startsWith("1.")
                        || "1".equals(address.options().get("api")))) {
            api = 1;
        }
        version = text(state, "version");
        checkNotSwitched(state);
        login.renew();
        return state;
    }

    /** Throws unless the server responds like the source. */
    void probe() throws IOException {
        JsonNode state = state();
        if (state == null || !state.has("version")) {
            throw new IOException(server + " does not respond like Nacos");
        }
        checkNotSwitched(state);
    }

    /** Once the address of Nacos has been pointed at Roster, the migration must not take Roster for its source. */
    private void checkNotSwitched(JsonNode state) throws IOException {
        if (wasNacos() && !isNacos(text(state, "version"))) {
            throw new IOException(server + " no longer leads to Nacos");
        }
    }

    /** Whether the check has found a real Nacos. */
    boolean wasNacos() {
        return isNacos(address.checkedProduct().replaceFirst("^Nacos ", ""));
    }

    /** Null if it does not have this route. */
    private @Nullable JsonNode state() throws IOException {
        try {
            return call("GET", api == 3 ? "/v3/admin/core/state" : "/v1/console/server/state", Map.of(), List.of());
        } catch (RegistryException refusal) {
            if (refusal.code() == RegistryException.Code.NOT_FOUND) {
                return null;
            }
            throw refusal;
        }
    }

    /** The same account at another server of the cluster. */
    NacosHttp at(String other) {
        NacosHttp there = new NacosHttp(address, HostAndPort.fromString(other), load, login);
        there.api = api;
        there.version = version;
        return there;
    }

    /** The same server and account, with the routes that came before version 3. */
    NacosHttp withEarlierRoutes() {
        NacosHttp earlier = at(server.toString());
        earlier.api = 2;
        return earlier;
    }

    HostAndPort server() {
        return server;
    }

    int api() {
        return api;
    }

    /** Roster has the same routes. */
    boolean isNacos() {
        return isNacos(version);
    }

    private static boolean isNacos(String version) {
        return version.matches("[123]\\..*");
    }

    /** Whether it is a Nacos that is older than a release. */
    boolean isBefore(int major, int minor, int patch) {
        Matcher parts = RELEASE.matcher(version);
        return parts.matches()
                && Arrays.compare(
                                IntStream.of(1, 2, 3)
                                        .map(i -> Integer.parseInt(parts.group(i)))
                                        .toArray(),
                                new int[] {major, minor, patch})
                        < 0;
    }

    /** What versions 1 and 2 call something, or what version 3 does. */
    String of(String earlier, String third) {
        return api == 3 ? third : earlier;
    }

    /** The namespace of a configuration: before version 3, the default one has no name. */
    String tenant(String namespace) {
        return api < 3 && namespace.equals(ServiceName.DEFAULT_NAMESPACE) ? "" : namespace;
    }

    static String namespace(String tenant) {
        return tenant.isEmpty() ? ServiceName.DEFAULT_NAMESPACE : tenant;
    }

    NacosLogin login() {
        return login;
    }

    private JsonNode logIn() throws IOException {
        return send(
                "POST",
                of("/v1/auth/login", "/v3/auth/user/login"),
                Map.of(),
                List.of("username", address.user(), "password", address.password()),
                "");
    }

    /** Whether a read without a token is rejected for that reason; UNAVAILABLE if there is no response. */
    boolean needsToken(String path, Object... parameters) {
        try {
            send("GET", path, Map.of(), List.of(parameters), "");
            return false;
        } catch (RegistryException refusal) {
            return refusal.code() == RegistryException.Code.PERMISSION_DENIED;
        } catch (IOException failure) {
            throw RegistryException.unavailable(String.valueOf(failure.getMessage()));
        }
    }

    /** @param parameters names and values in turn */
    JsonNode get(String path, Object... parameters) throws IOException {
        return call("GET", path, Map.of(), List.of(parameters));
    }

    JsonNode change(String method, String path, List<Object> parameters, Object... more) throws IOException {
        return call(method, path, Map.of(), with(parameters, more));
    }

    static List<Object> with(List<Object> parameters, Object... more) {
        return Stream.concat(parameters.stream(), Stream.of(more)).toList();
    }

    /**
     * The elements of all pages.
     *
     * @param field has those of one page; empty if the answer is a list
     */
    List<JsonNode> pages(String path, String field, Object... parameters) throws IOException {
        List<JsonNode> all = new ArrayList<>();
        for (int number = 1; number <= MAX_PAGES && all.size() == (number - 1) * PAGE_SIZE; number++) {
            JsonNode page =
                    call("GET", path, Map.of(), with(List.of(parameters), "pageNo", number, "pageSize", PAGE_SIZE));
            list(page.isArray() ? page : page.path(field), path).forEach(all::add);
        }
        return all;
    }

    /** Another answer must not look like an empty list. */
    static JsonNode list(JsonNode answer, String path) {
        if (!answer.isArray()) {
            throw RegistryException.precondition("the response to " + path + " has no list");
        }
        return answer;
    }

    /** The data of the answer; a text node if it is no JSON. */
    JsonNode call(String method, String path, Map<String, String> headers, List<Object> parameters) throws IOException {
        try {
            return send(method, path, headers, parameters, login.validToken());
        } catch (RegistryException refusal) {
            if (refusal.code() == RegistryException.Code.PERMISSION_DENIED && login.renew()) {
                return send(method, path, headers, parameters, login.validToken());
            }
            throw refusal;
        }
    }

    private JsonNode send(
            String method, String path, Map<String, String> headers, List<Object> parameters, String token)
            throws IOException {
        String form = Lists.partition(parameters, 2).stream()
                .map(pair -> pair.get(0) + "=" + URLEncoder.encode(pair.get(1).toString(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        // The naming API of version 1 reads only the query.
        boolean hasBody = (method.equals("POST") || method.equals("PUT")) && !(api == 1 && path.startsWith("/v1/ns/"));
        String base = (address.isEncrypted() ? "https://" : "http://")
                + server
                + (address.path().isEmpty() ? "/nacos" : address.path().replaceFirst("/$", ""));
        var unused = address.resolve(server);
        load.beforeRequest();
        try {
            if (method.equals("PATCH")) {
                return data(path, patches.send(URI.create(base + path + '?' + form), token), parse("PATCH " + path));
            }
            HttpURLConnection http = (HttpURLConnection) URI.create(base + path + (hasBody ? "" : '?' + form))
                    .toURL()
                    .openConnection(Proxy.NO_PROXY);
            http.setRequestMethod(method);
            http.setInstanceFollowRedirects(false);
            http.setConnectTimeout(CONNECT_TIMEOUT_MS);
            http.setReadTimeout(SourceAddress.TIMEOUT_MS);
            http.setRequestProperty("User-Agent", SourceLoad.APP);
            http.setRequestProperty("Accept", "application/json, */*");
            headers.forEach(http::setRequestProperty);
            if (!token.isEmpty()) {
                http.setRequestProperty("Authorization", "Bearer " + token);
            }
            if (hasBody) {
                http.setRequestProperty("Content-Type", "application/x-www-form-urlencoded;charset=UTF-8");
                http.setDoOutput(true);
                http.getOutputStream().write(form.getBytes(StandardCharsets.US_ASCII));
            }
            int status = http.getResponseCode();
            try (InputStream in = status < 400 ? http.getInputStream() : http.getErrorStream()) {
                byte[] body = in == null ? new byte[0] : in.readNBytes(SourceAddress.MAX_BYTES + 1);
                if (body.length > SourceAddress.MAX_BYTES) {
                    throw RegistryException.exhausted(
                            "the response to " + path + " has more than " + SourceAddress.MAX_BYTES + " bytes");
                }
                return data(path, status, parse(new String(body, StandardCharsets.UTF_8)));
            }
        } catch (IOException | IllegalArgumentException failure) {
            throw new IOException("cannot reach " + server + ": " + failure.getMessage(), failure);
        }
    }

    private static JsonNode data(String path, int status, JsonNode answer) throws IOException {
        boolean isWrapped = answer.has("code") && answer.has("data");
        int code = isWrapped ? answer.path("code").asInt() : 0;
        if (status == 200 && (code == 0 || code == 200)) {
            return isWrapped ? answer.path("data") : answer;
        }
        String text = answer.isObject()
                ? (text(answer, "message") + ' ' + text(answer, "data")).strip()
                : answer.asText().strip();
        String problem = "Nacos responded with " + (status == 200 ? code : status) + ": " + Text.shown(text);
        if (status < 0 || (status >= 502 && status <= 504)) {
            throw new IOException(problem);
        }
        throw RegistryException.of(
                switch (status) {
                    case 401, 403 -> RegistryException.Code.PERMISSION_DENIED;
                    case 404 -> RegistryException.Code.NOT_FOUND;
                    // The route is turned off or unknown. For a configuration, that must not look like a deletion.
                    case 410, 501 ->
                        path.startsWith("/v1/ns/")
                                ? RegistryException.Code.NOT_FOUND
                                : RegistryException.Code.FAILED_PRECONDITION;
                    default -> RegistryException.Code.FAILED_PRECONDITION;
                },
                problem);
    }

    static JsonNode parse(String text) {
        try {
            return text.startsWith("{") || text.startsWith("[") ? JSON.readTree(text) : TextNode.valueOf(text);
        } catch (IOException noJson) {
            return TextNode.valueOf(text);
        }
    }

    /** The first of some fields that has a value; versions have other names for them. Empty if none has. */
    static String text(JsonNode object, String... fields) {
        return Stream.of(fields)
                .map(object::path)
                .filter(value -> value.isValueNode() && !value.isNull())
                .map(JsonNode::asText)
                .findFirst()
                .orElse("");
    }

    static Map<String, String> texts(JsonNode object) {
        Map<String, String> all = new HashMap<>();
        object.fieldNames().forEachRemaining(name -> all.put(name, text(object, name)));
        return all;
    }

    static String json(Map<String, String> texts) {
        return JSON.valueToTree(texts).toString();
    }
}
