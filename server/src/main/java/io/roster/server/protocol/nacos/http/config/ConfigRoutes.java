// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.config;

import static io.roster.server.security.principal.Permission.NONE;
import static io.roster.server.security.principal.Permission.OPERATE_ALL;
import static io.roster.server.security.principal.Permission.OPERATE_ANY;
import static io.roster.server.security.principal.Permission.OPTIONAL;
import static io.roster.server.security.principal.Permission.READ_ANY;
import static io.roster.server.security.principal.Permission.WRITE;

import io.roster.server.admin.configs.ClusterListeners;
import io.roster.server.admin.configs.ConfigDelivery;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.admin.configs.ConfigPublisher;
import io.roster.server.admin.configs.ConfigTransfers;
import io.roster.server.admin.configs.ContentReads;
import io.roster.server.admin.configs.SyntaxLog;
import io.roster.server.admin.rollout.StartingClients;
import io.roster.server.admin.server.ServerOperations;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ReadIndex;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosRoutes;
import io.roster.server.protocol.nacos.http.call.RouteGroups;
import io.roster.server.security.AccessControl;
import io.roster.server.transport.http.Router;

/** The routes of configuration management. Each call checks the permission for its configuration. */
public final class ConfigRoutes implements NacosRoutes {

    private final RouteGroups groups;
    private final NacosConfigCalls config;
    private final NacosTransferCalls configTransfers;
    private final ConfigAdminCalls configAdmin;
    private final ConfigListenerCalls configListeners;
    private final ConfigServerCalls configServer;

    public ConfigRoutes(
            RouteGroups groups,
            AccessControl access,
            ReadIndex readIndex,
            ServerOperations serverOperations,
            FormReader reader,
            ConfigStore store,
            ConfigPermissions permissions,
            ContentReads contentReads,
            ConfigDelivery delivery,
            ConfigPublisher publisher,
            SyntaxLog syntaxLog,
            StartingClients starting,
            ConfigTransfers transfers,
            ClusterListeners clusterListeners,
            ConfigPolls polls) {
        this.groups = groups;
        this.config = new NacosConfigCalls(
                access, readIndex, reader, store, permissions, delivery, publisher, syntaxLog, starting, polls);
        this.configTransfers = new NacosTransferCalls(reader, store, permissions, contentReads, publisher, transfers);
        this.configAdmin =
                new ConfigAdminCalls(groups, reader, store, permissions, contentReads, configTransfers, config);
        this.configListeners = new ConfigListenerCalls(reader, permissions, clusterListeners);
        this.configServer = new ConfigServerCalls(serverOperations, reader, store, permissions, publisher);
    }

    @Override
    public void addTo(Router router, String contextPath) {
        groups.below(router, contextPath + "/v1/cs", NacosApi.VERSION_1)
                .post("/configs/listener", OPTIONAL, config::listen)
                .acceptOutdatedLogin("POST", "/configs/listener", anyPoll -> true)
                .post("/configs", WRITE, configAdmin::publishOrImport)
                .get("/configs/listener", WRITE, configListeners::ofConfig)
                .get("/listener", OPERATE_ANY, configListeners::atAddress)
                .get("/metrics/cluster", OPERATE_ALL, configListeners::reports)
                .get("/metrics/current", OPERATE_ALL, configListeners::reportsHere)
                .get("/health", NONE, configServer::health)
                .post("/ops/localCache", OPERATE_ALL, configServer::refresh)
                .put("/ops/log", OPERATE_ALL, configServer::changeLogLevel)
                .ofConfigReads()
                .get("/configs", READ_ANY, configAdmin::getOrSearch)
                .acceptOutdatedLogin("GET", "/configs", config::isReadOfListener)
                .get("/configs/catalog", READ_ANY, configAdmin::catalog)
                .get("/capacity", READ_ANY, configServer::capacity)
                .get("/history", READ_ANY, configAdmin::historyOrDetail)
                .get("/history/configs", READ_ANY, configAdmin::ofNamespace)
                .get("/history/previous", READ_ANY, configAdmin::historyDetail)
                .withCurrentData()
                .delete("/configs", WRITE, configAdmin::remove)
                .post("/capacity", OPERATE_ALL, configServer::changeCapacity);
        groups.below(router, contextPath + "/v2/cs", NacosApi.WRAPPED)
                .post("/config", WRITE, config::publish)
                .ofConfigReads()
                .get("/config", READ_ANY, config::get)
                .get("/config/searchDetail", READ_ANY, configAdmin::list)
                .get("/history/list", READ_ANY, configAdmin::history)
                .get("/history/configs", READ_ANY, configAdmin::ofNamespace)
                .get("/history", READ_ANY, configAdmin::historyDetail)
                .get("/history/detail", READ_ANY, configAdmin::historyDetail)
                .get("/history/previous", READ_ANY, configAdmin::historyDetail)
                .withCurrentData()
                .delete("/config", WRITE, config::remove);
        groups.below(router, contextPath + "/v3/admin/cs", NacosApi.WRAPPED)
                .post("/config", WRITE, config::publish)
                .get("/config/listener", WRITE, configListeners::ofConfig)
                .get("/listener", OPERATE_ANY, configListeners::atAddress)
                .get("/metrics/cluster", OPERATE_ALL, configListeners::reports)
                .get("/metrics/ip", OPERATE_ALL, configListeners::reportsHere)
                .post("/ops/localCache", OPERATE_ALL, configServer::refresh)
                .put("/ops/log", OPERATE_ALL, configServer::changeLogLevel)
                .ofConfigReads()
                .get("/config", READ_ANY, configAdmin::detail)
                .get("/config/export", READ_ANY, configTransfers::export)
                .get("/capacity", READ_ANY, configServer::capacity)
                .get("/config/list", READ_ANY, configAdmin::list)
                .get("/history/configs", READ_ANY, configAdmin::ofNamespace)
                .get("/config/beta", READ_ANY, configAdmin::beta)
                .get("/config/gray", READ_ANY, configAdmin::gray)
                .get("/history/list", READ_ANY, configAdmin::history)
                .get("/history", READ_ANY, configAdmin::historyDetail)
                .get("/history/previous", READ_ANY, configAdmin::historyDetail)
                .withCurrentData()
                .delete("/config", WRITE, config::remove)
                .delete("/config/batch", WRITE, configTransfers::removeAll)
                .put("/config/metadata", WRITE, configTransfers::describe)
                .post("/config/import", WRITE, configTransfers::importAll)
                .post("/config/clone", WRITE, configTransfers::copy)
                .post("/capacity", OPERATE_ALL, configServer::changeCapacity)
                .post("/config/gray", WRITE, config::publishGray)
                .delete("/config/gray", WRITE, config::removeGray)
                .delete("/config/beta", WRITE, config::removeBeta);
        groups.below(router, contextPath + "/v3/console/cs", NacosApi.WRAPPED)
                .ofConfigReads()
                .get("/config", READ_ANY, configAdmin::detailOrNull)
                .get("/config/beta", READ_ANY, configAdmin::betaOrNull);
        groups.below(router, contextPath + "/v3/client/cs", NacosApi.WRAPPED)
                .ofConfigReads()
                .get("/config", READ_ANY, config::getOfClient);
    }
}
