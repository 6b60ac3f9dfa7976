// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.roster.server.core.command.DurableCommand.RemoveOverride;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.OverrideView;
import io.roster.server.operator.OperatorService;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.HttpContext;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.transport.http.Exchange;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lists and removes the overrides of a service's instances. Nacos has no such requests; the formats follow those of the
 * other instance routes. Thread: any.
 */
final class OverrideCalls {

    private final OperatorService operator;
    private final FormReader reader;

    OverrideCalls(HttpContext context) {
        this.operator = context.shared().operator();
        this.reader = context.reader();
    }

    /** One override. Values that the operator has not set are absent. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record OverrideDetail(
            String namespaceId,
            String groupName,
            String serviceName,
            String ip,
            int port,
            String clusterName,
            @Nullable Boolean enabled,
            @Nullable Double weight,
            @Nullable Map<String, String> metadata) {

        static OverrideDetail of(OverrideView view) {
            ServiceName service = view.service();
            InstanceKey key = view.key();
            return new OverrideDetail(
                    service.namespace(),
                    service.group(),
                    service.name(),
                    key.ip(),
                    key.port(),
                    key.cluster(),
                    view.override().enabled(),
                    view.override().weight(),
                    view.override().metadata());
        }
    }

    void list(Exchange exchange, ServiceName service) {
        exchange.answerWhen(
                operator.overrides(exchange.caller(), service),
                overrides ->
                        exchange.data(overrides.stream().map(OverrideDetail::of).toList()));
    }

    /** Removes the override of an instance, registered or not. Without a cluster, it finds the instance's own. */
    void remove(Exchange exchange, ServiceName service) {
        InstanceKey key = reader.key(exchange.parameters());
        boolean hasCluster = reader.hasCluster(exchange.parameters());
        exchange.answerWhen(operator.overrides(exchange.caller(), service), overrides -> {
            List<InstanceKey> found = overrides.stream()
                    .map(OverrideView::key)
                    .filter(each -> hasCluster ? each.equals(key) : InstanceSearch.isAt(key, each))
                    .toList();
            if (found.isEmpty()) {
                throw NacosError.of(
                        404, ErrorCode.RESOURCE_NOT_FOUND, InstanceSearch.text(service, key) + " has no override");
            }
            operator.execute(
                    exchange.caller(),
                    new RemoveOverride(service, found.contains(key) ? key : found.get(0)),
                    exchange.whenApplied(outcome -> exchange.data("ok")));
        });
    }
}
