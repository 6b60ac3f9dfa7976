// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.server;

import static io.roster.server.security.principal.Permission.NONE;
import static io.roster.server.security.principal.Permission.OPERATE_ALL;
import static io.roster.server.security.principal.Permission.OPTIONAL;
import static io.roster.server.security.principal.Permission.READ_ALL;
import static io.roster.server.security.principal.Permission.READ_ANY;

import io.roster.server.admin.access.AccessOperations;
import io.roster.server.admin.api.ServerState;
import io.roster.server.admin.clients.ClientOperations;
import io.roster.server.admin.metrics.Metrics;
import io.roster.server.admin.namespaces.NamespaceOperations;
import io.roster.server.cluster.member.Members;
import io.roster.server.config.ConfigStore;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosRoutes;
import io.roster.server.protocol.nacos.http.call.RouteGroup;
import io.roster.server.protocol.nacos.http.call.RouteGroups;
import io.roster.server.protocol.nacos.model.ClientMover;
import io.roster.server.security.AccessControl;
import io.roster.server.transport.grpc.StreamLimits;
import io.roster.server.transport.http.PlainApi;
import io.roster.server.transport.http.Router;
import java.util.function.Supplier;

/** The routes about the server: state, namespaces, users. */
public final class ServerRoutes implements NacosRoutes {

    private final RouteGroups groups;
    private final NacosServerCalls server;
    private final ConsoleCalls console;
    private final UserCalls users;
    private final LoaderCalls loader;
    private final NacosNamespaceCalls namespaces;
    private final NacosNamespaceCalls namespacesOfVersion3;
    private final MetricsCalls metrics;

    public ServerRoutes(
            RouteGroups groups,
            Registry registry,
            AccessControl access,
            Members members,
            Supplier<ServerState> state,
            StreamLimits streamLimits,
            Supplier<Metrics> metrics,
            ClientOperations clientOperations,
            NamespaceOperations namespaceOperations,
            AccessOperations operations,
            FormReader reader,
            ClientMover mover,
            ConfigStore store,
            NacosServerCalls server) {
        this.groups = groups;
        this.server = server;
        this.console = new ConsoleCalls(access, state);
        this.users = new UserCalls(access, operations);
        this.loader = new LoaderCalls(groups, access, members, streamLimits, clientOperations, mover);
        this.namespaces = new NacosNamespaceCalls(
                namespaceOperations, reader, store, NacosNamespaceCalls.Version.VERSIONS_1_AND_2);
        this.namespacesOfVersion3 =
                new NacosNamespaceCalls(namespaceOperations, reader, store, NacosNamespaceCalls.Version.VERSION_3);
        this.metrics = new MetricsCalls(registry, access, metrics, reader);
    }

    @Override
    public void addTo(Router router, String contextPath) {
        loader.addTo(router, contextPath);
        groups.below(router, contextPath, PlainApi.INSTANCE)
                .get("/actuator/prometheus", READ_ALL, metrics::ofNacos)
                .get("/prometheus", READ_ANY, metrics::targetsOfNacos)
                .getBelow("/prometheus/", MetricsCalls.PATH, READ_ANY, metrics::targetsOfNacos);
        groups.below(router, contextPath, NacosApi.OTHER).get("/serverlist", NONE, server::addresses);
        groups.below(router, contextPath + "/v1", NacosApi.OTHER)
                .get("/console/namespaces", READ_ANY, namespaces::list)
                .get("/console/server/state", OPTIONAL, server::state)
                .get("/core/cluster/nodes", READ_ANY, server::membersByKeyword)
                .get("/core/cluster/self", READ_ANY, server::selfWithCode)
                .get("/core/cluster/health", NONE, server::health)
                .get("/ns/raft/leader", READ_ANY, server::leader)
                .get("/ns/raft/state", READ_ANY, server::raftState)
                .post("/auth/login", NONE, console::login)
                .post("/auth/users/login", NONE, console::login)
                .withCurrentData()
                .post("/console/namespaces", OPERATE_ALL, namespaces::create)
                .put("/console/namespaces", OPERATE_ALL, namespaces::update)
                .delete("/console/namespaces", OPERATE_ALL, namespaces::delete);
        groups.below(router, contextPath + "/v2", NacosApi.WRAPPED)
                .get("/console/namespace/list", READ_ANY, namespaces::listWrapped)
                .get("/console/namespace", READ_ANY, namespaces::get)
                .get("/core/cluster/node/self", READ_ANY, server::self)
                .get("/core/cluster/node/self/health", NONE, server::health)
                .get("/core/cluster/node/list", READ_ANY, server::memberList)
                .withCurrentData()
                .post("/console/namespace", OPERATE_ALL, namespaces::create)
                .put("/console/namespace", OPERATE_ALL, namespaces::update)
                .delete("/console/namespace", OPERATE_ALL, namespaces::delete);
        groups.below(router, contextPath + "/v3", NacosApi.WRAPPED)
                .post("/auth/user/login", NONE, console::login)
                .get("/admin/core/state", OPTIONAL, server::state)
                .get("/admin/core/state/liveness", NONE, console::live)
                .get("/admin/core/state/readiness", NONE, console::ready)
                .get("/admin/core/ops/readiness", NONE, console::ready)
                .get("/admin/core/namespace/list", READ_ANY, namespacesOfVersion3::listWrapped)
                .get("/admin/core/namespace/check", READ_ANY, namespacesOfVersion3::check)
                .get("/admin/core/namespace", READ_ANY, namespacesOfVersion3::get)
                .get("/admin/core/ops/ids", READ_ANY, server::idGenerators)
                .get("/admin/core/cluster/node/self", READ_ANY, server::self)
                .get("/admin/core/cluster/node/self/health", NONE, server::health)
                .get("/admin/core/cluster/node/list", READ_ANY, server::memberList)
                .get("/console/core/cluster/nodes", READ_ANY, server::membersByKeyword)
                .get("/console/core/namespace/exist", READ_ANY, namespacesOfVersion3::exists)
                .withCurrentData()
                .post("/admin/core/namespace", OPERATE_ALL, namespacesOfVersion3::create)
                .put("/admin/core/namespace", OPERATE_ALL, namespacesOfVersion3::update)
                .delete("/admin/core/namespace", OPERATE_ALL, namespacesOfVersion3::delete);
        groups.below(router, contextPath + "/v3", NacosApi.OTHER).get("/console/server/state", OPTIONAL, server::state);
        accounts(groups.below(router, contextPath + "/v1/auth", NacosApi.VERSION_1), "/users", "/roles", "/permissions")
                .get("/users", OPERATE_ALL, users::listUsers)
                .get("/roles", OPERATE_ALL, users::listRoles)
                .get("/permissions", OPERATE_ALL, users::listPermissions);
        accounts(groups.below(router, contextPath + "/v3/auth", NacosApi.WRAPPED), "/user", "/role", "/permission")
                .get("/user/list", OPERATE_ALL, users::listUsers)
                .get("/role/list", OPERATE_ALL, users::listRoles)
                .get("/permission/list", OPERATE_ALL, users::listPermissions);
    }

    /** The routes about users, roles and permissions that differ only in their paths. */
    private RouteGroup accounts(RouteGroup group, String user, String role, String permission) {
        group.withCurrentData()
                .post(user, OPERATE_ALL, users::createUser)
                .post(user + "/admin", OPERATE_ALL, users::createAdmin)
                .delete(user, OPERATE_ALL, users::deleteUser)
                .post(role, OPERATE_ALL, users::addRole)
                .delete(role, OPERATE_ALL, users::removeRole)
                .post(permission, OPERATE_ALL, users::addPermission)
                .delete(permission, OPERATE_ALL, users::removePermission);
        return group.put(user, OPTIONAL, users::changePassword)
                .get(user + "/search", OPERATE_ALL, users::searchUsers)
                .get(role + "/search", OPERATE_ALL, users::searchRoles);
    }
}
