// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import static io.roster.server.protocol.nacos.http.call.NacosCalls.object;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import io.roster.server.admin.services.ServiceOperations;
import io.roster.server.core.command.DurableCommand.RemoveOverride;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosCalls;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.storage.raft.DurableDrains;
import io.roster.server.transport.http.Exchange;
import java.util.List;
import java.util.Optional;

/**
 * Lists and removes the overrides of a service's instances. Nacos has no such requests; the formats follow those of the
 * other instance routes. Thread: any.
 */
final class OverrideCalls {

    private final Registry registry;
    private final AuthorizedRegistry commands;
    private final ServiceOperations serviceOperations;
    private final FormReader reader;

    OverrideCalls(
            Registry registry, AuthorizedRegistry commands, ServiceOperations serviceOperations, FormReader reader) {
        this.registry = registry;
        this.commands = commands;
        this.serviceOperations = serviceOperations;
        this.reader = reader;
    }

    /** One override. Values that the operator has not set are absent. */
    private static ObjectNode detail(DurableDrains.Entry view) {
        ObjectNode detail = object().put("namespaceId", view.service().namespace())
                .put("groupName", view.service().group())
                .put("serviceName", view.service().name())
                .put("ip", view.key().ip())
                .put("port", view.key().port())
                .put("clusterName", view.key().cluster());
        Optional.ofNullable(view.shown().enabled()).ifPresent(enabled -> detail.put("enabled", enabled));
        Optional.ofNullable(view.shown().weight()).ifPresent(weight -> detail.put("weight", weight));
        Optional.ofNullable(view.shown().metadata()).ifPresent(metadata -> detail.putPOJO("metadata", metadata));
        return detail;
    }

    void list(Exchange exchange, ServiceName service) {
        exchange.answerWhen(
                serviceOperations.overrides(exchange.caller(), service).thenApply(exchange::reserveList),
                overrides -> exchange.data(Lists.transform(overrides, OverrideCalls::detail)));
    }

    /** Removes the override of an instance, registered or not. Without a cluster, it finds the instance's own. */
    void remove(Exchange exchange, ServiceName service) {
        InstanceKey key = registry.instanceNames().stored(service, reader.key(exchange.parameters()));
        boolean hasCluster = reader.hasCluster(exchange.parameters());
        exchange.answerWhen(serviceOperations.overrides(exchange.caller(), service), overrides -> {
            List<InstanceKey> found = overrides.stream()
                    .filter(each -> each.override() != null)
                    .map(DurableDrains.Entry::key)
                    .filter(each -> hasCluster ? each.isSame(key) : each.isAt(key))
                    .toList();
            if (found.isEmpty()) {
                throw NacosError.notFound(InstanceSearch.text(service, key) + " has no override");
            }
            NacosCalls.execute(
                    commands,
                    exchange,
                    new RemoveOverride(service, found.stream().anyMatch(key::isSame) ? key : found.get(0)));
        });
    }
}
