// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.metrics;

import io.roster.server.admin.api.Feature;
import io.roster.server.client.PrincipalUsages;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.security.principal.Permission;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.PlainApi;
import io.roster.server.transport.http.Router;
import java.util.Map;
import java.util.function.Supplier;

/** What Prometheus reads: the metrics of the server, and the instances to monitor. Thread: any. */
public record MetricsRoutes(PrincipalUsages usages, Limits limits, ScrapeTargets targets, Supplier<Metrics> metrics)
        implements Feature {

    @Override
    public void addRoutes(Router router) {
        router.add("GET", "/metrics", PlainApi.INSTANCE, Permission.READ_ALL, this::all);
        router.add("GET", "/v1/roster/targets", PlainApi.INSTANCE, Permission.READ_ANY, this::targets);
    }

    private void all(Exchange exchange) {
        usages.countRequest(exchange.caller().authenticatedName());
        Metrics.Page page = metrics.get().all(exchange.header("Accept"));
        exchange.text(200, page.type(), page.body());
    }

    private void targets(Exchange exchange) {
        usages.countRequest(exchange.caller().authenticatedName());
        String id = exchange.parameters().find("namespaceId");
        String namespace = id == null ? null : limits.namespace(id);
        targets.send(exchange, namespace, exchange.parameters().find("serviceName"), MetricsRoutes::target);
    }

    private static ScrapeTarget target(ServiceName service, Instance instance) {
        Map<String, String> labels = ScrapeTarget.metadata(ScrapeTarget.METADATA, instance);
        labels.put("__meta_roster_namespace", service.namespace());
        labels.put("__meta_roster_group", service.group());
        labels.put("__meta_roster_service", service.name());
        labels.put("__meta_roster_cluster", instance.key().cluster());
        labels.put("__meta_roster_healthy", Boolean.toString(instance.isHealthy()));
        labels.put("__meta_roster_enabled", Boolean.toString(instance.isEnabled()));
        return ScrapeTarget.of(instance, labels);
    }
}
