// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.config;

import static io.roster.server.protocol.nacos.http.call.NacosCalls.received;

import com.google.common.collect.Maps;
import io.roster.server.admin.configs.ClusterListeners;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.config.ConfigKey;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.http.Exchange;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The calls about the clients that listen to configurations. Thread: any. */
final class ConfigListenerCalls {

    private final FormReader reader;
    private final ConfigPermissions permissions;
    private final ClusterListeners clusterListeners;

    ConfigListenerCalls(FormReader reader, ConfigPermissions permissions, ClusterListeners clusterListeners) {
        this.reader = reader;
        this.permissions = permissions;
        this.clusterListeners = clusterListeners;
    }

    /** The answer of version 1. The misspelled name is that of Nacos. */
    private record Collected(int collectStatus, Map<String, String> lisentersGroupkeyStatus) {}

    /**
     * The answer of version 3.
     *
     * @param queryType config or ip
     */
    private record Listeners(String queryType, Map<String, String> listenersStatus) {}

    private static void answer(Exchange exchange, String queryType, Map<String, String> digests) {
        exchange.data(
                exchange.api() == NacosApi.WRAPPED ? new Listeners(queryType, digests) : new Collected(200, digests));
    }

    /** The addresses of the clients of all servers that listen to a configuration, with the MD5 of what they have. */
    void ofConfig(Exchange exchange) {
        exchange.answerWhen(
                clusterListeners.listening(exchange.caller(), reader.configKey(exchange), exchange.action()),
                answers -> {
                    Map<String, String> digests = new TreeMap<>();
                    received(exchange, answers)
                            .forEach(all ->
                                    all.forEach(each -> digests.put(each.hosts().own(), each.md5())));
                    answer(exchange, "config", digests);
                });
    }

    /** What the clients of all servers at an address report about themselves. */
    void reports(Exchange exchange) {
        reports(exchange, true);
    }

    /** The same for the clients of this server. */
    void reportsHere(Exchange exchange) {
        reports(exchange, false);
    }

    private void reports(Exchange exchange, boolean isWholeCluster) {
        String address = exchange.parameters().required("ip");
        exchange.answerWhen(
                clusterListeners.reports(
                        exchange.caller(),
                        address,
                        exchange.parameters().find("dataId") == null ? null : reader.configKey(exchange),
                        isWholeCluster,
                        exchange.action()),
                answers -> {
                    Map<String, String> reports = new HashMap<>();
                    received(exchange, answers).forEach(reports::putAll);
                    // Nacos wraps the answer of version 3 twice.
                    exchange.data(exchange.api() == NacosApi.WRAPPED ? ErrorCode.Reply.success(reports) : reports);
                });
    }

    /** The configurations to which the clients of all servers at an address listen; of one namespace if named. */
    void atAddress(Exchange exchange) {
        permissions.authorizeSome(
                exchange.caller(), Role.OPERATE, reader.namespace(exchange.parameters()), exchange.action());
        String address = exchange.parameters().required("ip");
        String only = exchange.parameters().flag("all", false) ? null : reader.namedNamespace(exchange.parameters());
        Predicate<ConfigKey> readable = permissions
                .readable(exchange.caller())
                .and(key -> only == null || key.namespace().equals(only));
        exchange.answerWhen(clusterListeners.listenedAt(address), answers -> {
            Map<String, String> digests = new TreeMap<>();
            received(exchange, answers)
                    .forEach(listened -> Maps.filterKeys(listened, readable::test)
                            .forEach((key, md5) ->
                                    digests.put(key.dataId() + '+' + key.group() + '+' + key.namespace(), md5)));
            answer(exchange, "ip", digests);
        });
    }
}
