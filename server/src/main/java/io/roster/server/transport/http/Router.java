// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.roster.server.security.principal.Permission;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the route of a request by its method and path. Filled before it is used and not changed afterwards; thread:
 * any.
 */
public final class Router {

    private static final Pattern EMPTY_SEGMENTS = Pattern.compile("//+");
    private static final Splitter SEGMENTS = Splitter.on('/').omitEmptyStrings();

    private final Map<String, Map<String, Route>> exact = new HashMap<>();

    /** The segments of those paths in {@link #exact} that have parameters. */
    private final Map<String, List<String>> templates = new LinkedHashMap<>();

    private final Map<String, Route> prefixes = new LinkedHashMap<>();
    private final Map<String, Fallback> unknownBelow = new LinkedHashMap<>();

    /** The methods and paths of those routes in {@link #exact} that {@link #alias} has added. */
    private final Set<String> aliases = new HashSet<>();

    /** The beginnings of repeated paths, each with the beginning that the path of the route has instead. */
    private final Map<String, String> repeated = new LinkedHashMap<>();

    private final HttpApi defaultApi;
    private final UnknownPath defaultUnknown;
    private @Nullable Supplier<HttpError> unavailable;

    /** Answers requests without a route. */
    @FunctionalInterface
    public interface UnknownPath {
        /**
         * Answers.
         *
         * @param allowed the methods that the path has; empty if it is unknown
         */
        void answer(Exchange exchange, Set<String> allowed);
    }

    /**
     * How a request is answered.
     *
     * @param permission what the caller needs
     * @param isShort whether the call needs only microseconds, so that an event loop may run it
     * @param fromPath the parameters that the path contains
     * @param continues see {@link #acceptOutdatedLogin}; null if the route needs a current login
     * @param ofClients see {@link #acceptAnonymous}; null if it is no client route
     */
    record Route(
            HttpApi api,
            Permission permission,
            RequestCall call,
            boolean isShort,
            Map<String, String> fromPath,
            @Nullable Predicate<Exchange> continues,
            @Nullable Predicate<Exchange> ofClients) {

        Route(HttpApi api, Permission permission, RequestCall call, boolean isShort, Map<String, String> fromPath) {
            this(api, permission, call, isShort, fromPath, null, null);
        }
    }

    /**
     * @param unknown answers requests for paths without a route
     */
    public Router(HttpApi defaultApi, UnknownPath unknown) {
        this.defaultApi = defaultApi;
        this.defaultUnknown = unknown;
    }

    /** A router that answers unknown paths with 404, and unknown methods with 405. */
    public Router() {
        this(PlainApi.INSTANCE, Router::notFound);
    }

    /**
     * A router with only some of these routes, for a server that does not serve. Other requests get the error whatever
     * their credentials: it cannot check those of every API, and a client does not retry after a 403.
     */
    public Router only(Predicate<String> paths, Supplier<HttpError> error) {
        Router router = new Router(PlainApi.INSTANCE, (exchange, allowed) -> {
            HttpError now = error.get();
            PlainApi.writeError(exchange, now.status(), now.text());
        });
        router.unavailable = error;
        router.exact.putAll(Maps.filterKeys(exact, paths::test));
        router.repeated.putAll(repeated);
        return router;
    }

    /** The error of a server that does not serve, or null. */
    @Nullable
    HttpError whyUnavailable() {
        return unavailable == null ? null : unavailable.get();
    }

    private record Fallback(HttpApi api, UnknownPath unknown) {}

    private static void notFound(Exchange exchange, Set<String> allowed) {
        HttpError error = unknownPath(exchange, allowed);
        PlainApi.writeError(exchange, error.status(), error.text());
    }

    private static HttpError unknownPath(Exchange exchange, Set<String> allowed) {
        return allowed.isEmpty()
                ? HttpError.of(404, "there is nothing at this path")
                : HttpError.of(
                        405, exchange.method() + " is not allowed (expected: " + String.join(", ", allowed) + ")");
    }

    /** Adds a route. A segment in braces, such as {@code {id}}, matches any segment and becomes a parameter of that name. */
    public void add(String method, String path, HttpApi api, Permission permission, RequestCall call) {
        add(method, path, new Route(api, permission, call, false, Map.of()));
    }

    /** Adds a route whose call and answer need only microseconds. An event loop runs them, without a change of threads. */
    public void addShort(String method, String path, HttpApi api, Permission permission, RequestCall call) {
        add(method, path, new Route(api, permission, call, true, Map.of()));
    }

    private void add(String method, String path, Route route) {
        if (path.contains("{")) {
            templates.putIfAbsent(path, SEGMENTS.splitToList(path));
        }
        exact.computeIfAbsent(path, key -> new HashMap<>()).put(method, route);
    }

    /**
     * Lets a route that was added accept an outdated login token, as a stream outlives its login. If it is a
     * heartbeat, it also accepts the last verified password while the LDAP directory is unavailable.
     *
     * @param continues whether a decoded request only continues what its user has. It must not respond. Any other request
     *     is rejected as on all routes.
     */
    public void acceptOutdatedLogin(String method, String path, Predicate<Exchange> continues) {
        Map<String, Route> methods = Objects.requireNonNull(exact.get(path), path);
        Route route = Objects.requireNonNull(methods.get(method), method);
        methods.put(
                method,
                new Route(
                        route.api(),
                        route.permission(),
                        route.call(),
                        route.isShort(),
                        Map.of(),
                        continues,
                        route.ofClients()));
    }

    /** Makes a route that was added a client route. The anonymous grants count only on these. */
    public void acceptAnonymous(String method, String path) {
        acceptAnonymous(method, path, any -> true);
    }

    /**
     * The same for a route that also serves consoles.
     *
     * @param ofClients whether a decoded request is one that clients send
     */
    public void acceptAnonymous(String method, String path, Predicate<Exchange> ofClients) {
        Map<String, Route> methods = Objects.requireNonNull(exact.get(path), path);
        Route route = Objects.requireNonNull(methods.get(method), method);
        methods.put(
                method,
                new Route(
                        route.api(),
                        route.permission(),
                        route.call(),
                        route.isShort(),
                        Map.of(),
                        route.continues(),
                        ofClients));
    }

    /** Adds a route for all GET requests whose path has a prefix; the rest of the path becomes a parameter. */
    public void addPrefix(String prefix, String parameter, HttpApi api, Permission permission, RequestCall call) {
        prefixes.put(prefix, new Route(api, permission, call, false, Map.of(parameter, "")));
    }

    /** Sets how requests below a path are answered that have no route. */
    public void unknownBelow(String base, UnknownPath unknown) {
        unknownBelow.put(base + '/', new Fallback(defaultApi, unknown));
    }

    /** Lets an API read the credentials and write the error of requests below a path that have no route. */
    public void unknownBelow(String base, HttpApi api) {
        unknownBelow.put(
                base + '/', new Fallback(api, (exchange, allowed) -> exchange.fail(unknownPath(exchange, allowed))));
    }

    /** Serves the paths with these beginnings below a base, too, with the same permissions. */
    public void repeatBelow(String base, List<String> beginnings) {
        beginnings.forEach(beginning -> repeated.put(base + beginning, beginning));
    }

    /** Serves the paths that have these beginnings below a base without the base, too, with the same permissions. */
    public void repeatWithout(String base, List<String> beginnings) {
        beginnings.forEach(beginning -> repeated.put(beginning, base + beginning));
    }

    /** Serves the routes of a path that was added at a second path, too, except for the methods that this one has. */
    public void alias(String path, String original) {
        Map<String, Route> methods = exact.computeIfAbsent(path, key -> new HashMap<>());
        Objects.requireNonNull(exact.get(original), original).forEach((method, route) -> {
            if (methods.putIfAbsent(method, route) == null) {
                aliases.add(method + ' ' + path);
            }
        });
    }

    /** The route of a request; there is always one. Empty segments of the path are ignored: {@code //a/} is {@code /a}. */
    Route find(String requested, String requestedPath) {
        String path = original(
                requestedPath.contains("//")
                        ? EMPTY_SEGMENTS.matcher(requestedPath).replaceAll("/")
                        : requestedPath);
        String method = "HEAD".equals(requested) ? "GET" : requested;
        Map<String, Route> methods = exact.get(path);
        if (methods == null) {
            methods = exact.getOrDefault(path.endsWith("/") ? path.substring(0, path.length() - 1) : "", Map.of());
        }
        Route route = methods.get(method);
        if (route != null) {
            return route;
        }
        for (Map.Entry<String, Route> entry : prefixes.entrySet()) {
            if ("GET".equals(method) && path.startsWith(entry.getKey())) {
                String name =
                        Iterables.getOnlyElement(entry.getValue().fromPath().keySet());
                return withParameters(
                        entry.getValue(),
                        Map.of(name, path.substring(entry.getKey().length())));
            }
        }
        Set<String> allowed = new TreeSet<>(methods.keySet());
        for (Map.Entry<String, List<String>> template : templates.entrySet()) {
            Map<String, String> parameters = match(template.getValue(), path);
            if (parameters != null) {
                Map<String, Route> ofTemplate = Objects.requireNonNull(exact.get(template.getKey()));
                if (ofTemplate.containsKey(method)) {
                    return withParameters(ofTemplate.get(method), parameters);
                }
                allowed.addAll(ofTemplate.keySet());
            }
        }
        // A path that only responds to health checks has no resource.
        allowed.remove("OPTIONS");
        return unknown(path, allowed);
    }

    private String original(String path) {
        for (Map.Entry<String, String> entry : repeated.entrySet()) {
            if (path.startsWith(entry.getKey())) {
                return entry.getValue() + path.substring(entry.getKey().length());
            }
        }
        return path;
    }

    /** The parameters in a path; null if the path does not fit the template. */
    private static @Nullable Map<String, String> match(List<String> template, String path) {
        Map<String, String> parameters = new HashMap<>();
        Iterator<String> segments = SEGMENTS.split(path).iterator();
        for (String expected : template) {
            if (expected.startsWith("{") && segments.hasNext()) {
                parameters.put(expected, segments.next());
            } else if (!segments.hasNext() || !expected.equals(segments.next())) {
                return null;
            }
        }
        return segments.hasNext() ? null : parameters;
    }

    private static Route withParameters(Route route, Map<String, String> parameters) {
        return new Route(
                route.api(),
                route.permission(),
                route.call(),
                route.isShort(),
                parameters,
                route.continues(),
                route.ofClients());
    }

    /** Unknown paths need the same permission as most known ones, so that they reveal nothing. */
    private Route unknown(String path, Set<String> allowed) {
        Fallback fallback = unknownBelow.entrySet().stream()
                .filter(entry -> path.startsWith(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseGet(() -> new Fallback(defaultApi, defaultUnknown));
        return new Route(
                fallback.api(),
                unavailable == null ? Permission.READ_ANY : Permission.NONE,
                exchange -> fallback.unknown().answer(exchange, allowed),
                false,
                Map.of());
    }

    /** The permission of each route by its method and path, sorted and without aliases; a prefix ends with a star. */
    public Map<String, Permission> permissions() {
        Map<String, Permission> all = new TreeMap<>();
        exact.forEach((path, methods) ->
                methods.forEach((method, route) -> all.put(method + ' ' + path, route.permission())));
        prefixes.forEach((prefix, route) -> all.put("GET " + prefix + '*', route.permission()));
        all.keySet().removeAll(aliases);
        return all;
    }
}
