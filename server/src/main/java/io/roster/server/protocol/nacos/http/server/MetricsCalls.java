// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.server;

import com.google.common.base.Suppliers;
import io.roster.server.admin.metrics.Metrics;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceName;
import io.roster.server.protocol.nacos.http.call.HttpContext;
import io.roster.server.protocol.nacos.http.call.NacosCalls;
import io.roster.server.text.Text;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What Prometheus reads: the metrics of the server, and the instances to monitor. Thread: any. */
final class MetricsCalls extends NacosCalls {

    /** The parameter that contains the rest of Nacos's path for targets. */
    static final String PATH = "path";

    /** The most instances in one answer: it is encoded as a whole. */
    private static final int MAX_TARGETS = 10_000;

    private static final Pattern NOT_IN_LABELS = Pattern.compile("[^A-Za-z0-9_]");

    /** Created when it is needed: its classes take a while to load. */
    private final Supplier<Metrics> metrics;

    MetricsCalls(HttpContext context) {
        super(context);
        this.metrics = Suppliers.memoize(
                () -> new Metrics(operator, shared.fanouts(), access, shared.pauses(), shared.queries()));
    }

    void all(Exchange exchange) {
        send(exchange, metrics.get().all(exchange.header("Accept")));
    }

    void ofNacos(Exchange exchange) {
        send(exchange, metrics.get().ofNacos(exchange.header("Accept")));
    }

    private static void send(Exchange exchange, Metrics.Page page) {
        exchange.text(200, page.type(), page.body());
    }

    /** An instance in the format of Prometheus's HTTP service discovery. */
    private record Target(List<String> targets, Map<String, String> labels) {

        /** The labels with this prefix have an effect only if the configuration of Prometheus uses them. */
        private static final String METADATA = "__meta_roster_metadata_";

        static Target of(ServiceName service, Instance instance) {
            Map<String, String> labels = metadata(METADATA, instance);
            labels.put("__meta_roster_namespace", service.namespace());
            labels.put("__meta_roster_group", service.group());
            labels.put("__meta_roster_service", service.name());
            labels.put("__meta_roster_cluster", instance.key().cluster());
            labels.put("__meta_roster_healthy", Boolean.toString(instance.isHealthy()));
            return new Target(
                    List.of(Text.address(instance.key().ip(), instance.key().port())), labels);
        }

        static Target ofNacos(Instance instance) {
            Map<String, String> labels = new TreeMap<>();
            metadata("", instance)
                    .forEach((name, value) -> labels.put(isReserved(name) ? METADATA + name : name, value));
            labels.put("__meta_clusterName", instance.key().cluster());
            return new Target(
                    List.of(Text.address(instance.key().ip(), instance.key().port())), labels);
        }

        /**
         * Whether Prometheus takes the address, the path or the identity of a target from this label. Nacos lets everybody who
         * may register an instance set them.
         */
        private static boolean isReserved(String name) {
            return name.startsWith("__") || name.equals("job") || name.equals("instance");
        }

        /** The names of labels have only letters, digits and underscores, and do not begin with a digit. */
        private static Map<String, String> metadata(String prefix, Instance instance) {
            Map<String, String> labels = new TreeMap<>();
            instance.metadata().forEach((key, value) -> {
                String name = prefix + NOT_IN_LABELS.matcher(key).replaceAll("_");
                if (!name.isEmpty()) {
                    labels.put(Character.isDigit(name.charAt(0)) ? '_' + name : name, value);
                }
            });
            return labels;
        }
    }

    /** The instances of one service, of one namespace or of all that the caller may read. */
    void targets(Exchange exchange) {
        String namespace = exchange.parameters().find("namespaceId");
        String service = exchange.parameters().find("serviceName");
        sendTargets(exchange, namespace == null ? null : reader.namespaceId(namespace), service, Target::of);
    }

    /** The same in the format of Nacos: {@code /namespaceId/{id}/service/{name}}, both optional. */
    void targetsOfNacos(Exchange exchange) {
        String[] parts = exchange.parameters().text(PATH, "").split("/", 5);
        String namespace = parts.length > 1 ? reader.namespaceId(parts[1]) : null;
        String service = parts.length > 3 ? parts[3] : null;
        sendTargets(exchange, namespace, service, (name, instance) -> Target.ofNacos(instance));
    }

    private void sendTargets(
            Exchange exchange,
            @Nullable String namespace,
            @Nullable String service,
            BiFunction<ServiceName, Instance, Target> target) {
        if (shared.startupGrace().mayMissInstances()) {
            // Prometheus keeps its targets after an error.
            throw shared.startupGrace().refusal();
        }
        Predicate<ServiceName> readable = access.readable(exchange.caller());
        List<Target> targets = new ArrayList<>();
        int services = 0;
        for (Iterator<ServiceName> names = registry.names(namespace, null, null); names.hasNext(); ) {
            ServiceName name = names.next();
            if ((service == null || name.name().equals(service)) && readable.test(name)) {
                List<Instance> instances = registry.snapshot(name).all().instances();
                if (++services > 1 && targets.size() + instances.size() > MAX_TARGETS) {
                    throw HttpError.illegal(
                            "serviceName",
                            "the services have more than " + MAX_TARGETS
                                    + " instances together. Ask for one service or one namespace.");
                }
                instances.forEach(instance -> targets.add(target.apply(name, instance)));
            }
        }
        exchange.json(200, targets);
    }
}
