// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.config;

import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.admin.configs.ConfigPublisher;
import io.roster.server.admin.server.ServerOperations;
import io.roster.server.config.ConfigQuota;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigStore;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.Parameters;
import org.jspecify.annotations.Nullable;

/** The calls about configuration management as a whole. Thread: any. */
final class ConfigServerCalls {

    private final ServerOperations serverOperations;
    private final FormReader reader;
    private final ConfigStore store;
    private final ConfigPermissions permissions;
    private final ConfigPublisher publisher;

    ConfigServerCalls(
            ServerOperations serverOperations,
            FormReader reader,
            ConfigStore store,
            ConfigPermissions permissions,
            ConfigPublisher publisher) {
        this.serverOperations = serverOperations;
        this.reader = reader;
        this.store = store;
        this.permissions = permissions;
        this.publisher = publisher;
    }

    /**
     * How much a group or a namespace uses.
     *
     * @param quota the most configurations; 0 if there is no quota: in Nacos, that stands for the default
     * @param usage the number of configurations
     * @param maxSize the longest content in bytes
     */
    private record Capacity(
            @Nullable String group, @Nullable String tenant, int quota, int usage, int maxSize) {}

    void capacity(Exchange exchange) {
        String group = FormReader.configGroup(exchange.parameters());
        String namespace = reader.namespace(exchange.parameters());

        permissions.authorizeSome(exchange.caller(), Role.READ, namespace, exchange.action());
        ConfigQuota quota = store.configs().quota(namespace, group);
        exchange.data(new Capacity(
                group.isEmpty() ? null : group,
                group.isEmpty() ? namespace : null,
                quota == null ? 0 : quota.configs(),
                store.configs().count(namespace, group),
                quota == null || quota.contentBytes() == 0 ? ConfigRules.MAX_CONTENT_BYTES : quota.contentBytes()));
    }

    /** Sets the limits of a group or a namespace. What is missing in the request stays as it is; 0 removes a limit. */
    void changeCapacity(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        if (parameters.find("quota") == null && parameters.find("maxSize") == null) {
            throw HttpError.missing("quota");
        }
        String group = FormReader.configGroup(parameters);
        String namespace = reader.namespace(parameters);
        Integer most = limit(parameters, "quota", Integer.MAX_VALUE);
        Integer bytes = limit(parameters, "maxSize", ConfigRules.MAX_CONTENT_BYTES);
        exchange.answerWhen(
                publisher.setQuota(exchange.caller(), exchange.action(), namespace, group, most, bytes),
                done -> exchange.data(true));
    }

    private static @Nullable Integer limit(Parameters parameters, String name, int most) {
        return parameters.find(name) == null ? null : (Integer) parameters.number(name, 0, 0, most);
    }

    void health(Exchange exchange) {
        exchange.text(200, "UP");
    }

    /** Nacos copies all configurations from its database then. Here, readers always get the latest ones. */
    void refresh(Exchange exchange) {
        exchange.data("Local cache updated from store!");
    }

    void changeLogLevel(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        serverOperations.setLogLevel(
                exchange.caller(), parameters.required("logName"), parameters.required("logLevel"));
        exchange.data(true);
    }
}
