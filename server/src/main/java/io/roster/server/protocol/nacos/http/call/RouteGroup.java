// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.call;

import io.roster.server.core.model.ServiceName;
import io.roster.server.security.principal.Permission;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpApi;
import io.roster.server.transport.http.RequestCall;
import io.roster.server.transport.http.Router;
import java.util.function.Predicate;

/**
 * Adds the routes of one API version below one path. The service of a request is decoded once; the caller is authorized
 * for this value, and the call of the route gets the same value.
 */
public final class RouteGroup {

    /** Handles a request for one service. */
    @FunctionalInterface
    public interface ServiceCall {
        void answer(Exchange exchange, ServiceName service);
    }

    /** How the calls of a group are run. */
    enum Kind {
        PLAIN,
        SHORT,
        CONFIG_READ,
        WITH_CURRENT_DATA
    }

    private final Router router;
    private final String base;
    private final HttpApi api;
    private final RouteGroups groups;
    private final RequestCall before;
    private final Kind kind;

    RouteGroup(Router router, String base, HttpApi api, RouteGroups groups, RequestCall before, Kind kind) {
        this.router = router;
        this.base = base;
        this.api = api;
        this.groups = groups;
        this.before = before;
        this.kind = kind;
    }

    /** The same group for calls that need only microseconds; see {@link Router#addShort}. */
    public RouteGroup ofShortCalls() {
        return new RouteGroup(router, base, api, groups, before, Kind.SHORT);
    }

    /**
     * The same group for reads of configurations. They wait briefly until this server is current, and are marked as
     * stale if that takes longer.
     */
    public RouteGroup ofConfigReads() {
        return new RouteGroup(router, base, api, groups, before, Kind.CONFIG_READ);
    }

    /**
     * The same group for changes that may find that there is nothing to do. They wait until this server is current, and
     * fail without a quorum.
     */
    public RouteGroup withCurrentData() {
        return new RouteGroup(router, base, api, groups, before, Kind.WITH_CURRENT_DATA);
    }

    public RouteGroup get(String path, Permission permission, RequestCall call) {
        return add("GET", path, permission, call);
    }

    public RouteGroup get(String path, Permission permission, ServiceCall call) {
        return add("GET", path, permission, inService(permission, call));
    }

    public RouteGroup post(String path, Permission permission, RequestCall call) {
        return add("POST", path, permission, call);
    }

    public RouteGroup post(String path, Permission permission, ServiceCall call) {
        return add("POST", path, permission, inService(permission, call));
    }

    public RouteGroup put(String path, Permission permission, RequestCall call) {
        return add("PUT", path, permission, call);
    }

    public RouteGroup put(String path, Permission permission, ServiceCall call) {
        return add("PUT", path, permission, inService(permission, call));
    }

    public RouteGroup patch(String path, Permission permission, ServiceCall call) {
        return add("PATCH", path, permission, inService(permission, call));
    }

    public RouteGroup delete(String path, Permission permission, RequestCall call) {
        return add("DELETE", path, permission, call);
    }

    public RouteGroup delete(String path, Permission permission, ServiceCall call) {
        return add("DELETE", path, permission, inService(permission, call));
    }

    /** Adds a route for all paths with a prefix; the rest of the path becomes a parameter. */
    public RouteGroup getBelow(String prefix, String parameter, Permission permission, RequestCall call) {
        router.addPrefix(base + prefix, parameter, api, permission, withBefore(call));
        return this;
    }

    /** See {@link Router#acceptOutdatedLogin}. */
    public RouteGroup acceptOutdatedLogin(String method, String path, Predicate<Exchange> continues) {
        router.acceptOutdatedLogin(method, base + path, continues);
        return this;
    }

    private RouteGroup add(String method, String path, Permission permission, RequestCall call) {
        if (kind == Kind.SHORT) {
            router.addShort(method, base + path, api, permission, withBefore(call));
        } else {
            router.add(method, base + path, api, permission, withBefore(call));
        }
        return this;
    }

    private RequestCall withBefore(RequestCall call) {
        return exchange -> {
            groups.count(exchange);
            before.answer(exchange);
            switch (kind) {
                case PLAIN, SHORT -> {
                    groups.markIfStale(exchange);
                    call.answer(exchange);
                }
                case CONFIG_READ -> groups.answerConfigRead(exchange, call);
                case WITH_CURRENT_DATA -> groups.answerWhenCurrent(exchange, call);
            }
        };
    }

    private RequestCall inService(Permission permission, ServiceCall call) {
        Role role = permission.roleInService();
        if (role == null) {
            throw new IllegalArgumentException(permission + " (expected: a permission for one service)");
        }
        return exchange -> call.answer(exchange, groups.authorizedService(exchange, role));
    }
}
