// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import static io.roster.server.security.principal.Permission.OPERATE;
import static io.roster.server.security.principal.Permission.OPERATE_ALL;
import static io.roster.server.security.principal.Permission.PER_REQUEST;
import static io.roster.server.security.principal.Permission.READ;
import static io.roster.server.security.principal.Permission.READ_ANY;
import static io.roster.server.security.principal.Permission.WRITE;

import io.roster.server.admin.clients.ClientOperations;
import io.roster.server.admin.diagnosis.HealthOperations;
import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.admin.metrics.QueryCounts;
import io.roster.server.admin.services.ServiceOperations;
import io.roster.server.client.ClientManager;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.RegisteredSpellings;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosRoutes;
import io.roster.server.protocol.nacos.http.call.RouteGroup;
import io.roster.server.protocol.nacos.http.call.RouteGroups;
import io.roster.server.protocol.nacos.http.server.NacosServerCalls;
import io.roster.server.protocol.nacos.model.InstanceKinds;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.protocol.nacos.udp.UdpPush;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.storage.raft.DurableDrains;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.Router;

/** The routes of the naming APIs, version by version. */
public final class NamingRoutes implements NacosRoutes {

    private static final String[] OPERATOR_PATHS = {"/operator", "/ops"};

    private final RouteGroups groups;
    private final InstanceCalls instances;
    private final ListCalls lists;
    private final HeartbeatCalls heartbeats;
    private final StatusCalls statuses;
    private final MetadataCalls metadata;
    private final NacosServiceCalls services;
    private final CatalogCalls catalog;
    private final SubscriberCalls subscribers;
    private final OverrideCalls overrides;
    private final SwitchCalls switches;
    private final NacosServerCalls server;
    private final NacosClientCalls clientsOfVersion2;
    private final NacosClientCalls clientsOfVersion3;

    public NamingRoutes(
            RouteGroups groups,
            Registry registry,
            AuthorizedRegistry commands,
            AccessControl access,
            ClientManager clients,
            Deregistrations deregistrations,
            DurableDrains drains,
            QueryCounts queries,
            ServiceOperations serviceOperations,
            ClientOperations clientOperations,
            HealthOperations healthOperations,
            FormReader reader,
            Switches switches,
            InstanceKinds kinds,
            UdpPush udp,
            NacosServerCalls server) {
        RegisteredSpellings spellings = new RegisteredSpellings(registry, clients);
        InstanceSearch search = new InstanceSearch(registry, reader);
        WrittenBackValues writtenBack = new WrittenBackValues(groups, registry, drains);
        this.groups = groups;
        this.instances = new InstanceCalls(
                registry, commands, clients, spellings, deregistrations, reader, kinds, search, writtenBack);
        this.lists =
                new ListCalls(registry, access, clients, registry.clock().rising(), queries, reader, switches, udp);
        this.heartbeats =
                new HeartbeatCalls(registry, commands, access, clients, spellings, reader, switches, instances);
        this.statuses = new StatusCalls(registry, commands, access, healthOperations, reader, search);
        this.metadata = new MetadataCalls(registry, commands, reader);
        this.services = new NacosServiceCalls(registry, commands, reader);
        this.catalog = new CatalogCalls(registry, access, reader);
        this.subscribers = new SubscriberCalls(serviceOperations);
        this.overrides = new OverrideCalls(registry, commands, serviceOperations, reader);
        this.switches = new SwitchCalls(access, switches);
        this.server = server;
        this.clientsOfVersion2 =
                new NacosClientCalls(registry, serviceOperations, clientOperations, ClientFormat.VERSION_2);
        this.clientsOfVersion3 =
                new NacosClientCalls(registry, serviceOperations, clientOperations, ClientFormat.VERSION_3);
    }

    @Override
    public void addTo(Router router, String contextPath) {
        String v1 = contextPath + "/v1/ns";
        String v2 = contextPath + "/v2/ns";
        String v3 = contextPath + "/v3/admin/ns";
        version1(groups.below(router, v1, NacosApi.VERSION_1, switches::checkServerStatus));
        version1Operator(groups.below(router, v1, NacosApi.VERSION_1));
        version2(groups.below(router, v2, NacosApi.WRAPPED));
        version3(groups.below(router, contextPath + "/v3/client/ns", NacosApi.WRAPPED));
        version3Admin(groups.below(router, v3, NacosApi.WRAPPED));
        clients(groups.below(router, v2, NacosApi.WRAPPED), clientsOfVersion2);
        clients(groups.below(router, v3, NacosApi.WRAPPED), clientsOfVersion3);
        groups.below(router, contextPath + "/v3/console/ns", NacosApi.WRAPPED)
                .get("/instance/list", READ, catalog::instancesPaged)
                .get("/service", READ, catalog::serviceWrapped);
    }

    /** The routes that are the same in versions 1 and 2. */
    private void instancesAndServices(RouteGroup version) {
        version.ofShortCalls()
                .post("/instance", WRITE, instances::register)
                .delete("/instance", WRITE, instances::deregister)
                .put("/instance/beat", WRITE, heartbeats::heartbeat)
                .acceptOutdatedLogin("PUT", "/instance/beat", heartbeats::isOfLeasedInstance);
        administration(version)
                .getBelow("/instance/statuses/", StatusCalls.KEY, PER_REQUEST, statuses::list)
                .get("/catalog/instances", READ, catalog::instances)
                .withCurrentData()
                .patch("/instance", WRITE, instances::patch)
                .put("/health", OPERATE, statuses::set);
    }

    /** The routes for administration that are the same in all versions. */
    private RouteGroup administration(RouteGroup version) {
        version.withCurrentData()
                .put("/instance", WRITE, instances::replace)
                .put("/instance/metadata/batch", OPERATE, metadata::put)
                .delete("/instance/metadata/batch", OPERATE, metadata::delete)
                .delete("/instance/override", OPERATE, overrides::remove)
                .post("/service", WRITE, services::create)
                .delete("/service", OPERATE, services::remove)
                .put("/service", OPERATE, services::update)
                .put("/cluster", OPERATE, services::configureCluster)
                .put("/health/instance", OPERATE, statuses::set);
        return version.get("/instance", READ, instances::get)
                .get("/instance/overrides", OPERATE, overrides::list)
                .get("/service", READ, services::get);
    }

    private void metricsAndSwitches(RouteGroup version) {
        for (String operator : OPERATOR_PATHS) {
            version.get(operator + "/metrics", PER_REQUEST, server::metrics)
                    .get(operator + "/switches", OPERATE_ALL, switches::get)
                    .put(operator + "/switches", OPERATE_ALL, switches::put);
        }
    }

    private void version1(RouteGroup v1) {
        instancesAndServices(v1);
        v1.get("/instance/list", READ, lists::list)
                .acceptOutdatedLogin("GET", "/instance/list", lists::isOfSubscriber)
                .get("/instance/statuses", PER_REQUEST, statuses::list)
                .get("/service/list", READ_ANY, catalog::names)
                .get("/service/names", READ_ANY, catalog::search)
                .post("/service/names", READ_ANY, catalog::search)
                .get("/service/subscribers", WRITE, subscribers::list)
                .get("/catalog/services", READ_ANY, catalog::services)
                .get("/catalog/service", READ, catalog::service)
                .get("/service/selector/types", READ_ANY, server::selectorTypes)
                .get("/health/checkers", READ_ANY, server::healthCheckers)
                .get("/health/server", READ_ANY, server::greeting);
    }

    private void version1Operator(RouteGroup v1) {
        metricsAndSwitches(v1);
        for (String operator : OPERATOR_PATHS) {
            v1.get(operator + "/servers", READ_ANY, server::members)
                    .get(operator + "/distro/client", READ_ANY, server::responsible);
        }
    }

    private void version2(RouteGroup v2) {
        instancesAndServices(v2);
        metricsAndSwitches(v2);
        v2.get("/instance/list", READ, lists::listOfCluster).get("/service/list", READ_ANY, catalog::namesWrapped);
    }

    private void version3(RouteGroup v3) {
        v3.ofShortCalls()
                .post("/instance", WRITE, this::registerOrHeartbeat)
                .acceptOutdatedLogin(
                        "POST",
                        "/instance",
                        exchange -> isHeartbeat(exchange) && heartbeats.isOfLeasedInstance(exchange))
                .delete("/instance", WRITE, instances::deregister);
        v3.get("/instance/list", READ, lists::listBare);
    }

    private void registerOrHeartbeat(Exchange exchange, ServiceName service) {
        if (isHeartbeat(exchange)) {
            heartbeats.heartbeatOfForm(exchange, service);
        } else {
            instances.register(exchange, service);
        }
    }

    private static boolean isHeartbeat(Exchange exchange) {
        return exchange.parameters().flag("heartBeat", false);
    }

    private void version3Admin(RouteGroup v3) {
        administration(v3)
                .post("/instance", WRITE, instances::register)
                .delete("/instance", WRITE, instances::deregister)
                .get("/instance/list", READ, catalog::instancesBare)
                .get("/service/list", READ_ANY, catalog::servicesPaged)
                .get("/service/subscribers", WRITE, subscribers::listPaged)
                .get("/service/selector/types", READ_ANY, server::selectorTypesWrapped)
                .get("/health/checkers", READ_ANY, server::healthCheckers)
                .get("/ops/metrics", PER_REQUEST, server::metrics)
                .get("/ops/switches", OPERATE_ALL, switches::get)
                .put("/ops/switches", OPERATE_ALL, switches::put)
                .withCurrentData()
                .put("/instance/partial", WRITE, instances::patch);
    }

    private static void clients(RouteGroup group, NacosClientCalls clients) {
        group.get("/client/list", OPERATE_ALL, clients::list)
                .get("/client", OPERATE_ALL, clients::get)
                .get("/client/publish/list", OPERATE_ALL, clients::registrations)
                .get("/client/subscribe/list", OPERATE_ALL, clients::subscriptions)
                .get("/client/service/publisher/list", OPERATE, clients::publishers)
                .get("/client/service/subscriber/list", OPERATE, clients::subscribers);
    }
}
