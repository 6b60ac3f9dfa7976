// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.server;

import io.roster.server.admin.metrics.Metrics;
import io.roster.server.admin.metrics.ScrapeTarget;
import io.roster.server.admin.metrics.ScrapeTargets;
import io.roster.server.core.model.Instance;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.security.AccessControl;
import io.roster.server.transport.http.Exchange;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Metrics and Prometheus targets in the formats of Nacos. Thread: any. */
final class MetricsCalls {

    /** The parameter that contains the rest of Nacos's path for targets. */
    static final String PATH = "path";

    private final Registry registry;
    private final AccessControl access;
    private final Supplier<Metrics> metrics;
    private final FormReader reader;

    MetricsCalls(Registry registry, AccessControl access, Supplier<Metrics> metrics, FormReader reader) {
        this.registry = registry;
        this.access = access;
        this.metrics = metrics;
        this.reader = reader;
    }

    void ofNacos(Exchange exchange) {
        Metrics.Page page = metrics.get().ofNacos(exchange.header("Accept"));
        exchange.text(200, page.type(), page.body());
    }

    /** The rest of the path is {@code /namespaceId/{id}/service/{name}}, both optional. */
    void targetsOfNacos(Exchange exchange) {
        String[] parts = exchange.parameters().text(PATH, "").split("/", 5);
        String namespace = parts.length > 1 ? reader.namespaceId(parts[1]) : null;
        String service = parts.length > 3 ? parts[3] : null;
        new ScrapeTargets(registry, access).send(exchange, namespace, service, (name, instance) -> target(instance));
    }

    private static ScrapeTarget target(Instance instance) {
        Map<String, String> labels = new TreeMap<>();
        ScrapeTarget.metadata("", instance)
                .forEach((name, value) -> labels.put(isReserved(name) ? ScrapeTarget.METADATA + name : name, value));
        // Each step of a slow start would begin new time series.
        labels.remove("roster_starting");
        labels.put("__meta_clusterName", instance.key().cluster());
        return ScrapeTarget.of(instance, labels);
    }

    /**
     * Whether Prometheus takes the address, the path or the identity of a target from this label. Nacos lets everybody who
     * may register an instance set them.
     */
    private static boolean isReserved(String name) {
        return name.startsWith("__") || name.equals("job") || name.equals("instance");
    }
}
