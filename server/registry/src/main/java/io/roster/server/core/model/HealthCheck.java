// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.outcome.RegistryException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How the server checks whether an instance works: what it connects to, how often, and how many results decide.
 * Immutable. Its text is what applications write into the metadata {@value #KEY}, such as
 * {@code http:/healthz;interval=5s;fall=3;rise=2}; {@link #parse} reads it.
 *
 * @param target the path of an HTTP request, the name of a gRPC service (empty: the whole server), or empty
 * @param http what is sent and expected if {@code type} is HTTP or HTTPS; a gRPC check has only its Host header
 * @param port the port to connect to; 0: that of the instance
 * @param timeoutMs the time within which the instance must answer
 * @param intervalMs the time between two checks
 * @param fall how many failures make the instance unhealthy; a refused connection does so at once
 * @param rise how many successes make it healthy again
 * @param startsUnhealthy whether a new instance is unhealthy until its first success
 */
public record HealthCheck(
        Type type,
        String target,
        Http http,
        int port,
        long timeoutMs,
        long intervalMs,
        Count fall,
        Count rise,
        boolean startsUnhealthy) {

    /** The key of the metadata that sets the health check of an instance, a cluster or a service. */
    public static final String KEY = "roster.check";

    static final long DEFAULT_TIMEOUT_MS = 1_000;
    static final long DEFAULT_INTERVAL_MS = 5_000;
    static final Count DEFAULT_FALL = new Count(3, 3);
    static final Count DEFAULT_RISE = new Count(2, 2);

    /** No check: only heartbeats, streams and operators decide about the health. */
    public static final HealthCheck NONE = of(Type.NONE, "");

    /** The check of persistent instances for which nothing else is set. */
    public static final HealthCheck TCP = of(Type.TCP, "");

    /** What the server does with the connection. */
    public enum Type {
        /** Nothing: there is no check. */
        NONE,
        /** The connection must be accepted. */
        TCP,
        /** The status of a request must be an expected one. */
        HTTP,
        /** The same over TLS. The certificate is not verified. */
        HTTPS,
        /** The service {@code grpc.health.v1.Health} must answer SERVING. */
        GRPC,
        /** The same over TLS. The certificate is not verified. */
        GRPCS;

        /** The name in texts. */
        String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        boolean isHttp() {
            return this == HTTP || this == HTTPS;
        }

        boolean isGrpc() {
            return this == GRPC || this == GRPCS;
        }
    }

    /**
     * An HTTP request without its path, and the expected answer.
     *
     * @param method GET or HEAD
     * @param statuses the expected status codes
     */
    public record Http(String method, Map<String, String> headers, List<StatusRange> statuses) {

        static final String HOST = "Host";

        /** A GET request that any status from 200 to 299 answers well. */
        static final Http DEFAULT = new Http("GET", Map.of(), List.of(new StatusRange(200, 299)));

        public Http {
            headers = Map.copyOf(headers);
            statuses = List.copyOf(statuses);
        }

        /** The value of the Host header, whose name may be in any case; null if there is none. */
        public @Nullable String host() {
            return headers.entrySet().stream()
                    .filter(header -> header.getKey().equalsIgnoreCase(HOST))
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElse(null);
        }

        /** Whether a status is an expected one. */
        public boolean accepts(int status) {
            return statuses.stream().anyMatch(range -> range.first() <= status && status <= range.last());
        }
    }

    /** Status codes from {@code first} to {@code last}, both included. */
    public record StatusRange(int first, int last) {

        @Override
        public String toString() {
            return first == last ? String.valueOf(first) : first + "-" + last;
        }
    }

    /** A number of results among the last {@code of}. */
    public record Count(int results, int of) {

        @Override
        public String toString() {
            return results == of ? String.valueOf(results) : results + "/" + of;
        }
    }

    private static HealthCheck of(Type type, String target) {
        return new HealthCheck(
                type,
                target,
                Http.DEFAULT,
                0,
                DEFAULT_TIMEOUT_MS,
                DEFAULT_INTERVAL_MS,
                DEFAULT_FALL,
                DEFAULT_RISE,
                false);
    }

    /**
     * Reads the check of a request.
     *
     * @param field the name of the text in errors
     * @throws RegistryException INVALID_ARGUMENT if it is no valid check
     */
    public static HealthCheck parse(String field, String text) {
        HealthCheck check = new HealthCheckParser(field).parse(text);
        check.checkPath(field);
        return check;
    }

    /** The same for a check that a server has accepted, possibly one of an earlier release. */
    public static HealthCheck parseStored(String text) {
        return new HealthCheckParser(KEY).parse(text);
    }

    /** Rejects a URL in place of a path. Only for requests: stored checks may have such a path. */
    public void checkPath(String field) {
        if (type.isHttp() && target.startsWith("//")) {
            throw RegistryException.invalid(
                    field,
                    target,
                    "a path with one / at its beginning and no host, as in " + type.text() + ":/health;port=8080");
        }
    }

    /**
     * The check that applies to an instance: that of {@link #configured} or, if there is none, that of its cluster for a
     * persistent instance and no check for any other.
     *
     * @param instance the instance with its override
     */
    public static HealthCheck of(ServiceSettings settings, Instance instance) {
        HealthCheck configured = configured(settings, instance);
        if (configured != null) {
            return configured;
        }
        if (!instance.isPersistent()) {
            return NONE;
        }
        ClusterSettings cluster = settings.clusters().get(instance.key().cluster());
        try {
            return cluster == null ? TCP : cluster.check();
        } catch (RegistryException unknown) {
            return NONE;
        }
    }

    /**
     * The connection by which the server finds out whether the program of a lost instance still runs: the configured check
     * or TCP.
     */
    public static HealthCheck ofLost(ServiceSettings settings, Instance instance) {
        HealthCheck configured = configured(settings, instance);
        return configured == null ? TCP : configured;
    }

    /**
     * The check that the metadata {@value #KEY} of the instance sets, else that of its cluster, else that of its service; null
     * if none of them has it. {@link #NONE} if health checks are switched off for the service.
     */
    private static @Nullable HealthCheck configured(ServiceSettings settings, Instance instance) {
        if (!settings.healthChecked()) {
            return NONE;
        }
        String text = instance.metadata().get(KEY);
        ClusterSettings cluster = settings.clusters().get(instance.key().cluster());
        if (text == null && cluster != null) {
            text = cluster.metadata().get(KEY);
        }
        if (text == null && settings.declared() != null) {
            text = settings.declared().get(KEY);
        }
        try {
            return text == null ? null : parseStored(text);
        } catch (RegistryException unknown) {
            // Another version of the server has accepted it.
            return NONE;
        }
    }

    /** The same check with a timeout of at most {@code mostMs}. */
    public HealthCheck within(long mostMs) {
        return timeoutMs <= mostMs
                ? this
                : new HealthCheck(type, target, http, port, mostMs, intervalMs, fall, rise, startsUnhealthy);
    }

    /** Whether there is a check. */
    public boolean isSome() {
        return type != Type.NONE;
    }

    /** The port to connect to for an instance. */
    public int portOf(InstanceKey instance) {
        return port == 0 ? instance.port() : port;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(type.text());
        if (!target.isEmpty()) {
            text.append(':').append(HealthCheckParser.escape(target));
        }
        if (type.isHttp()) {
            append(text, "method", http.method(), Http.DEFAULT.method());
            append(text, "status", join(http.statuses()), join(Http.DEFAULT.statuses()));
        }
        http.headers().forEach((name, value) -> append(text, "header", name + ':' + value, null));
        append(text, "port", port, 0);
        append(text, "timeout", timeoutMs + "ms", DEFAULT_TIMEOUT_MS + "ms");
        append(text, "interval", intervalMs + "ms", DEFAULT_INTERVAL_MS + "ms");
        append(text, "fall", fall, DEFAULT_FALL);
        append(text, "rise", rise, DEFAULT_RISE);
        append(text, "initial", startsUnhealthy ? "unhealthy" : "healthy", "healthy");
        return text.toString();
    }

    private static void append(StringBuilder text, String name, Object value, @Nullable Object defaultValue) {
        if (!value.equals(defaultValue)) {
            text.append(';').append(name).append('=').append(HealthCheckParser.escape(value.toString()));
        }
    }

    private static String join(List<StatusRange> ranges) {
        return String.join(",", ranges.stream().map(StatusRange::toString).toList());
    }
}
