// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.roster.it.fixture.server.ServerTables.read;
import static io.roster.it.fixture.server.ServerTables.write;

import com.google.common.collect.ForwardingMap;
import com.google.protobuf.Descriptors;
import io.roster.it.fixture.server.ServerTables;
import io.roster.server.RosterServer;
import io.roster.server.security.principal.Permission;
import io.roster.server.settings.Setting;
import io.roster.server.transport.http.HttpApi;
import io.roster.server.transport.http.Parameters;
import io.roster.server.transport.http.RequestCall;
import io.roster.server.transport.http.Router;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All that a server serves, read from the tables of one in this process. Routes do not declare their parameters, so each route
 * is called once, and the names that it looks up are recorded.
 *
 * @param routes the parameters by method and path. If several routes read one with the same code, as the versions of an API do,
 *     only the first route has it.
 */
record ServedApis(
        List<Descriptors.MethodDescriptor> methods,
        Map<String, Set<String>> routes,
        Map<String, Permission> permissions,
        Set<String> nacosTypes) {

    static ServedApis find(Path users, Path data) throws IOException {
        try (RosterServer server = RosterServer.builder()
                .port(0)
                .set(Setting.USERS, users)
                .set(Setting.DATA_DIR, data)
                .set(Setting.DURABLE, true)
                .set(Setting.EUREKA_NAMESPACE, "public")
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .start()) {
            ServerTables tables = new ServerTables(server);
            List<Descriptors.MethodDescriptor> methods = tables.methods().stream()
                    .sorted(Comparator.comparing(GrpcPort::name))
                    .toList();
            Map<String, Set<String>> routes = routes(server);
            return new ServedApis(methods, routes, tables.router().permissions(), tables.nacosTypes());
        }
    }

    private static Map<String, Set<String>> routes(RosterServer server) throws IOException {
        HttpPort http = new HttpPort(server.port());
        // The first request creates the router.
        http.createData();
        Router router = new ServerTables(server).router();
        Set<String> places = ConcurrentHashMap.newKeySet();
        Map<String, Set<String>> routes = new TreeMap<>();
        for (String route : router.permissions().keySet()) {
            Set<String> names = ConcurrentHashMap.newKeySet();
            record(router, route, name -> {
                if (places.add(name + callers())) {
                    names.add(name);
                }
            });
            http.send(SmallServer.OPERATOR, route, HttpPort.FORM, copyFromUtf8(ValidValues.formWithout("")));
            routes.put(route, new TreeSet<>(names));
            if (route.startsWith("DELETE")) {
                http.createData();
            }
        }
        return routes;
    }

    /** Replaces a route by one that reports the name of each parameter that it looks up. */
    private static void record(Router router, String name, Consumer<String> onLookup) {
        String method = name.substring(0, name.indexOf(' '));
        String path = name.substring(method.length() + 1);
        Object route = path.endsWith("*")
                ? read(router, "prefixes", path.replace("*", ""))
                : read(router, "exact", path, method);
        router.add(method, path, (HttpApi) read(route, "api"), (Permission) read(route, "permission"), exchange -> {
            Map<String, String> values = exchange.parameters().values();
            write(exchange, "parameters", new Parameters(new ForwardingMap<>() {
                @Override
                protected Map<String, String> delegate() {
                    return values;
                }

                @Override
                public @Nullable String get(@Nullable Object key) {
                    onLookup.accept(String.valueOf(key));
                    return super.get(key);
                }
            }));
            ((RequestCall) read(route, "call")).answer(exchange);
        });
    }

    /** The code that looks a parameter up: the stack up to the first method that handles a call. */
    private static String callers() {
        StringBuilder callers = new StringBuilder();
        for (StackTraceElement frame : Thread.currentThread().getStackTrace()) {
            if (frame.getClassName().startsWith("io.roster.server.protocol.")) {
                callers.append(frame);
                if (frame.getClassName().endsWith("Calls")) {
                    break;
                }
            }
        }
        return callers.toString();
    }
}
