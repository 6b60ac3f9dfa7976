// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.console;

import com.google.common.base.CharMatcher;
import io.roster.server.admin.access.LogoutOperation;
import io.roster.server.admin.api.Feature;
import io.roster.server.admin.api.ServerInfo;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.LoginService;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Permission;
import io.roster.server.security.principal.Role;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.Parameters;
import io.roster.server.transport.http.PlainApi;
import io.roster.server.transport.http.Router;
import io.roster.server.transport.http.SessionCookie;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The web console on the main port, below {@code /ui/}. Thread: any. */
public final class Console implements Feature {

    /** The name of the server of {@code roster demo}, whose pages are labelled as sample data. */
    public static final String DEMO_NODE_NAME = "demo-with-sample-data";

    private static final String HOME = "/ui/";
    private static final String FILE = "file";

    private final StaticFiles files = new StaticFiles();

    private final AccessControl access;
    private final Registry registry;
    private final Members members;
    private final ServerInfo server;
    private final String nacosPath;
    private final boolean isBelowNacosPath;
    private final LiveEvents events;
    private final LogoutOperation logout;

    /**
     * @param nacosPath the path of Nacos's console, which leads to this one
     * @param isBelowNacosPath whether the console and its API are served below that path too
     * @param loop runs the timers of the live events
     */
    public Console(
            AccessControl access,
            Registry registry,
            Members members,
            ServerInfo server,
            String nacosPath,
            boolean isBelowNacosPath,
            EventLoop loop) {
        this.access = access;
        this.registry = registry;
        this.members = members;
        this.server = server;
        this.nacosPath = nacosPath;
        this.isBelowNacosPath = isBelowNacosPath;
        this.events = new LiveEvents(registry, members, loop);
        this.logout = new LogoutOperation(access, members);
        access.onChange(events::endAll);
    }

    @Override
    public void addRoutes(Router router) {
        PlainApi api = PlainApi.INSTANCE;
        addRedirects(router, "ui/", "/", "/ui");
        addNacosPath(router);
        router.add("GET", HOME, api, Permission.NONE, exchange -> files.answer(exchange, "index.html"));
        router.addPrefix(
                HOME,
                FILE,
                api,
                Permission.NONE,
                exchange -> files.answer(exchange, exchange.parameters().text(FILE, "")));
        router.add("GET", HOME + "events", api, Permission.READ_ANY, this::events);
        router.add("GET", HOME + "session", api, Permission.OPTIONAL, this::session);
        router.add("POST", HOME + "login", api, Permission.NONE, this::logIn);
        router.add("POST", HOME + "logout", api, Permission.NONE, this::logOut);
        new SignOnRoutes(access).addTo(router);
    }

    /** The addresses of Nacos's console lead to this one: below the same path, or else at the root. */
    private void addNacosPath(Router router) {
        String home =
                isBelowNacosPath ? "ui/" : "../".repeat(CharMatcher.is('/').countIn(nacosPath)) + "ui/";
        addRedirects(router, home, nacosPath + '/', nacosPath + "/index.html");
        if (nacosPath.isEmpty()) {
            return;
        }
        addRedirects(router, '.' + nacosPath.substring(nacosPath.lastIndexOf('/')) + '/' + home, nacosPath);
        if (isBelowNacosPath) {
            addRedirects(router, home, nacosPath + "/ui");
            // A proxy that was set up for Nacos forwards no other path.
            router.repeatBelow(nacosPath, List.of(HOME, "/roster.v1.", "/v1/roster/backup", "/health/"));
        }
    }

    /** The location is relative, because a proxy may have removed a sub-path. */
    private static void addRedirects(Router router, String location, String... paths) {
        for (String path : paths) {
            router.add("GET", path, PlainApi.INSTANCE, Permission.NONE, exchange -> {
                exchange.setHeader("Location", location);
                exchange.empty(302);
            });
        }
    }

    private void events(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        String name = parameters.find("service");
        ServiceName service = name == null ? null : service(parameters, name);
        if (service != null) {
            access.authorize(exchange.caller(), Role.READ, service, "events");
        }
        events.open(exchange, service);
    }

    private @Nullable ServiceName service(Parameters parameters, String name) {
        return registry.limits()
                .service(
                        parameters.text("namespace", ServiceName.DEFAULT_NAMESPACE),
                        parameters.text("group", ServiceName.DEFAULT_GROUP),
                        name);
    }

    /**
     * Who uses the console, and what it may do.
     *
     * @param user empty if the server requires no authentication
     * @param grants those for services
     * @param ldap whether the user is from the LDAP directory
     * @param namespaces those of all grants, also of grants for configurations only
     * @param tokenLifetimeMs the page must ask again within this time; 0 without authentication
     */
    private record Session(
            String user,
            List<GrantView> grants,
            List<GrantView> configGrants,
            String version,
            String grpc,
            boolean cluster,
            boolean ldap,
            List<String> namespaces,
            long tokenLifetimeMs,
            boolean demo) {}

    private record GrantView(String role, String namespace, String prefix) {

        static GrantView of(Grant grant) {
            return new GrantView(grant.role().name().toLowerCase(Locale.ROOT), grant.namespace(), grant.prefix());
        }
    }

    /** An open page sends this request regularly, so its user stays logged in. */
    private void session(Exchange exchange) {
        exchange.setHeader("Cache-Control", "no-store");
        String token = SessionCookie.read(exchange);
        if (access.isOn()
                && token == null
                && exchange.header("Authorization") == null
                && exchange.caller().authenticatedName().isEmpty()) {
            // This is how the page learns that it must ask for a login, so it is no denial for the audit log.
            throw RegistryException.of(RegistryException.Code.UNAUTHENTICATED, ErrorText.NOT_AUTHENTICATED.of());
        }
        access.authorizeCall(exchange.caller(), Permission.READ_ANY, "GET " + HOME + "session");
        LoginService logins = access.logins();
        if (token == null || logins == null) {
            describeSession(exchange, logins);
            return;
        }
        CompletableFuture<Optional<String>> renewal = logins.renew(token, exchange.host());
        exchange.answerWhenDone(renewal, failure -> {
            if (failure != null) {
                // Each further attempt with this cookie would count toward the LDAP directory's lockout.
                SessionCookie.delete(exchange);
                Futures.rethrow(failure);
            }
            renewal.join().ifPresent(renewed -> SessionCookie.set(exchange, renewed, logins.tokenLifetimeMs()));
            describeSession(exchange, logins);
        });
    }

    private void describeSession(Exchange exchange, @Nullable LoginService logins) {
        exchange.json(
                200,
                new Session(
                        exchange.caller().authenticatedName(),
                        access.grants(exchange.caller()).stream()
                                .filter(grant -> grant.scope() != Grant.Scope.CONFIGS)
                                .map(GrantView::of)
                                .toList(),
                        access.grants(exchange.caller()).stream()
                                .filter(grant -> grant.scope() != Grant.Scope.SERVICES)
                                .map(GrantView::of)
                                .toList(),
                        server.identity().version(),
                        server.settings().getOrDefault("grpc-port", ""),
                        !members.all().isEmpty(),
                        access.isFromLdap(exchange.caller()),
                        access.grants(exchange.caller()).stream()
                                .map(Grant::namespace)
                                .distinct()
                                .toList(),
                        logins == null ? 0 : logins.tokenLifetimeMs(),
                        DEMO_NODE_NAME.equals(server.settings().get("node-name"))));
    }

    private void logIn(Exchange exchange) {
        LoginService logins = access.logins();
        if (logins == null) {
            exchange.json(200, List.of());
            return;
        }
        // Not stripped: a password may begin or end with a space.
        Map<String, String> form = exchange.parameters().values();
        exchange.answerWhen(
                logins.renewableLogin(
                        form.getOrDefault("user", ""), form.getOrDefault("password", ""), exchange.host()),
                login -> {
                    SessionCookie.set(exchange, login.token(), login.lifetimeMs());
                    exchange.json(200, List.of());
                });
    }

    /** Responds with a list of warnings. The status is 200 in any case, because this browser is logged out. */
    private void logOut(Exchange exchange) {
        String token = SessionCookie.read(exchange);
        SessionCookie.delete(exchange);
        Optional.ofNullable(token)
                .flatMap(present -> logout.end(present, exchange.from()))
                .ifPresentOrElse(
                        ended -> exchange.answerWhen(ended, result -> warn(exchange, result.warnings())),
                        () -> warn(exchange, List.of()));
    }

    private static void warn(Exchange exchange, List<Sentence> warnings) {
        exchange.json(
                200,
                warnings.stream()
                        .map(each -> Map.of("text", each.text(), "codedText", HttpError.coded(each)))
                        .toList());
    }

    @Override
    public void close() {
        events.endAll();
    }
}
