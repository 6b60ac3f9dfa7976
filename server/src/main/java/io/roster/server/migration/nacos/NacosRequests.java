// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static io.roster.server.migration.nacos.NacosHttp.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.loop.Threads;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.migration.source.SourceWriter;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.GroupedName;
import io.roster.server.text.MigrationText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What {@link NacosSource} asks over HTTP, one request at a time. It writes instances in this way, because those of a gRPC
 * client end with its connection.
 */
abstract class NacosRequests implements SourceReader, SourceWriter {
    private static final Logger log = LoggerFactory.getLogger(NacosRequests.class);

    private static final int MAX_METADATA_LENGTH = 1_024;

    /** The mark and the timeouts of a copy. */
    private static final int ADDED_LENGTH = 93;

    private static final Pattern CHINESE = Pattern.compile("[\\u4E00-\\u9FA5]");

    /** Versions 2 and 3 show a registration after about 500 ms. */
    private static final long SHOWN_PAUSE_MS = 300;

    private static final int SHOWN_PAUSES = 4;

    final NacosHttp http;
    final PersistenceCheck kinds;

    NacosRequests(NacosHttp http) {
        this.http = http;
        this.kinds = new PersistenceCheck(http);
    }

    @Override
    public boolean mislabelsInstances(ServiceName service) {
        return kinds.isMislabeled(service);
    }

    @Override
    public void put(Namespace namespace) throws IOException {
        String path = http.of("/v1/console/namespaces", "/v3/admin/core/namespace");
        List<Object> description = List.of("namespaceDesc", namespace.description());
        boolean isCreated;
        try {
            isCreated = http.change(
                            "POST",
                            path,
                            description,
                            http.of("customNamespaceId", "namespaceId"),
                            namespace.id(),
                            "namespaceName",
                            namespace.name())
                    .asBoolean();
        } catch (RegistryException exists) {
            isCreated = false;
        }
        if (!isCreated) {
            http.change(
                    "PUT",
                    path,
                    description,
                    http.of("namespace", "namespaceId"),
                    namespace.id(),
                    http.of("namespaceShowName", "namespaceName"),
                    namespace.name());
        }
    }

    Set<ServiceName> catalog(String namespace) throws IOException {
        List<JsonNode> rows = http.pages(
                http.of("/v1/ns/catalog/services", "/v3/admin/ns/service/list"),
                http.of("serviceList", "pageItems"),
                "namespaceId",
                namespace,
                "withInstances",
                false);
        return rows.stream().map(row -> name(namespace, row)).collect(Collectors.toSet());
    }

    static ServiceName name(String namespace, JsonNode row) {
        return new ServiceName(namespace, text(row, "groupName"), text(row, "name", "serviceName"));
    }

    /** The parameters that name a service. */
    static List<Object> parameters(NacosHttp http, ServiceName service) {
        return List.of(
                "namespaceId",
                service.namespace(),
                "groupName",
                service.group(),
                "serviceName",
                http.of(GroupedName.of(service), service.name()));
    }

    /** The same for an instance with its values. */
    static List<Object> parameters(NacosHttp http, ServiceName service, Instance instance) {
        InstanceKey key = instance.key();
        return NacosHttp.with(
                parameters(http, service),
                "ip",
                key.ip(),
                "port",
                key.port(),
                "clusterName",
                key.cluster(),
                "ephemeral",
                !instance.isPersistent(),
                "weight",
                instance.weight(),
                "enabled",
                instance.isEnabled(),
                "healthy",
                instance.isHealthy(),
                "metadata",
                NacosHttp.json(instance.metadata()));
    }

    /** Its kind may be wrong; see {@link PersistenceCheck}. */
    static Instance instance(JsonNode host) {
        String cluster = text(host, "clusterName");
        double weight = host.path("weight").asDouble(1);
        Instance instance = new Instance(
                new InstanceKey(
                        text(host, "ip"),
                        host.path("port").asInt(),
                        cluster.isEmpty() ? InstanceKey.DEFAULT_CLUSTER : cluster),
                weight > 0 ? Math.min(weight, Limits.MAX_WEIGHT) : 0,
                host.path("enabled").asBoolean(true),
                host.path("healthy").asBoolean(true),
                NacosHttp.texts(host.path("metadata")));
        return host.path("ephemeral").asBoolean(true) ? instance : instance.asPersistent();
    }

    @Override
    public @Nullable Details details(ServiceName service) throws IOException {
        JsonNode answer = ifFound(() -> http.change(
                "GET", http.of("/v1/ns/catalog/service", "/v3/admin/ns/service"), parameters(http, service)));
        if (answer == null) {
            return null;
        }
        JsonNode own = answer.has("service") ? answer.path("service") : answer;
        if (!own.has("protectThreshold")) {
            throw RegistryException.precondition("the response about the service has no settings");
        }
        Map<String, ClusterSettings> clusters = new HashMap<>();
        List<Instance> instances = new ArrayList<>();
        for (JsonNode cluster : answer.path(http.of("clusters", "clusterMap"))) {
            String name = text(cluster, "clusterName", "name");
            clusters.put(
                    name,
                    new ClusterSettings(
                            cluster.path(http.of("defaultCheckPort", "healthyCheckPort"))
                                    .asInt(ClusterSettings.DEFAULT.checkPort()),
                            cluster.path(http.of("useIPPort4Check", "useInstancePortForCheck"))
                                    .asBoolean(true),
                            NacosHttp.texts(cluster.path("healthChecker")),
                            NacosHttp.texts(cluster.path("metadata"))));
            Object[] parameters = NacosHttp.with(parameters(http, service), "clusterName", name)
                    .toArray();
            List<JsonNode> hosts = ifFound(() -> http.api() == 3
                    ? Lists.newArrayList(
                            NacosHttp.list(http.get("/v3/admin/ns/instance/list", parameters), "instances"))
                    : http.pages("/v1/ns/catalog/instances", "list", parameters));
            Objects.requireNonNullElse(hosts, List.<JsonNode>of()).forEach(host -> instances.add(instance(host)));
        }
        String expression = text(own.path("selector"), "expression");
        Map<String, String> selector = expression.isEmpty()
                ? Map.of()
                : Map.of("type", text(own.path("selector"), "type"), "expression", expression);
        return new Details(
                new ServiceSettings(
                        own.path("protectThreshold").asDouble(),
                        true,
                        NacosHttp.texts(own.path("metadata")),
                        selector,
                        clusters,
                        0),
                kinds.corrected(service, instances));
    }

    @FunctionalInterface
    private interface Read<T> {
        T get() throws IOException;
    }

    /** Null if Nacos says that a service or cluster does not exist. The versions agree only in the words. */
    private static <T> @Nullable T ifFound(Read<T> read) throws IOException {
        try {
            return read.get();
        } catch (RegistryException refusal) {
            if (refusal.text().matches("(?s).*(service not found|(service|cluster) \\S+ is not found).*")) {
                return null;
            }
            throw refusal;
        }
    }

    @Override
    public void configure(ServiceName service, ServiceSettings settings) throws IOException {
        http.change(
                "PUT",
                http.of("/v1/ns/service", "/v3/admin/ns/service"),
                parameters(http, service),
                "protectThreshold",
                settings.protectionThreshold(),
                "metadata",
                NacosHttp.json(Objects.requireNonNullElse(settings.declared(), Map.of())),
                "selector",
                settings.selector().isEmpty() ? "" : NacosHttp.json(settings.selector()));
    }

    @Override
    public void configure(ServiceName service, String cluster, ClusterSettings settings) throws IOException {
        http.change(
                "PUT",
                http.of("/v1/ns/cluster", "/v3/admin/ns/cluster"),
                parameters(http, service),
                "clusterName",
                cluster,
                "checkPort",
                settings.checkPort(),
                "useInstancePort4Check",
                settings.isInstancePortChecked(),
                "healthChecker",
                NacosHttp.json(settings.checker()),
                "metadata",
                NacosHttp.json(settings.metadata()));
    }

    /**
     * A cluster replicates an ephemeral HTTP registration only from the server that is responsible for its address, and
     * Nacos 3.0.3 forwards only the routes of version 1 to that server (NamingConfig, DistroFilter).
     */
    private NacosHttp replicaRoutes() {
        return http.api() == 3 && !isStandalone() ? http.withEarlierRoutes() : http;
    }

    private void changeInstance(String method, ServiceName service, Instance instance) throws IOException {
        NacosHttp routes = instance.isPersistent() ? http : replicaRoutes();
        try {
            routes.change(
                    method,
                    routes.of("/v1/ns/instance", "/v3/client/ns/instance"),
                    parameters(routes, service, instance));
        } catch (RegistryException refusal) {
            if (routes.api() != http.api() && refusal.code() == RegistryException.Code.NOT_FOUND) {
                throw RegistryException.precondition(MigrationText.NEEDS_V1_ROUTES.of());
            }
            throw refusal;
        }
    }

    @Override
    public void register(ServiceName service, Instance instance) throws IOException {
        Instance before = http.api() > 1 && instance.isPersistent() ? shown(service, instance.key()) : null;
        changeInstance("POST", service, instance);
        if (before != null && isOverridden(service, before, instance)) {
            override(service, instance);
        }
        if (http.api() == 1 && instance.isPersistent()) {
            try {
                // Version 1 keeps the health of an instance that is registered again.
                http.change("PUT", "/v1/ns/health/instance", parameters(http, service, instance));
            } catch (RegistryException checked) {
                log.debug("a health check decides about {}: {}", instance.key(), checked.text());
            }
        }
    }

    /**
     * Whether values that an operator has set hide a registration. Nacos does not say so. An update without that reason would
     * hide the later registrations of the application.
     */
    private boolean isOverridden(ServiceName service, Instance before, Instance registered) throws IOException {
        for (int pauses = 0; keepsFormerValues(shown(service, before.key()), before, registered); pauses++) {
            if (pauses == SHOWN_PAUSES) {
                return true;
            }
            Threads.sleep(SHOWN_PAUSE_MS, "registering");
        }
        return false;
    }

    /** False also if it shows a third value: that is a later change, which must stay. */
    private static boolean keepsFormerValues(@Nullable Instance shown, Instance before, Instance registered) {
        if (shown == null) {
            return false;
        }
        Set<Object> unwanted = Sets.difference(values(shown), values(registered));
        return !unwanted.isEmpty() && values(before).containsAll(unwanted);
    }

    private static Set<Object> values(Instance instance) {
        return Sets.union(
                Set.<Object>of(instance.weight(), instance.isEnabled()),
                Set.<Object>copyOf(instance.metadata().entrySet()));
    }

    private @Nullable Instance shown(ServiceName service, InstanceKey key) throws IOException {
        Details details = details(service);
        return details == null
                ? null
                : details.instances().stream()
                        .filter(each -> each.isPersistent() && each.key().equals(key))
                        .findAny()
                        .orElse(null);
    }

    @Override
    public void deregister(ServiceName service, Instance instance) throws IOException {
        changeInstance("DELETE", service, instance.withMetadata(Map.of()));
    }

    @Override
    public boolean renew(ServiceName service, InstanceKey key) throws IOException {
        NacosHttp routes = replicaRoutes();
        try {
            JsonNode answer = routes.change(
                    routes.of("PUT", "POST"),
                    routes.of("/v1/ns/instance/beat", "/v3/client/ns/instance"),
                    parameters(routes, service),
                    "ip",
                    key.ip(),
                    "port",
                    key.port(),
                    "clusterName",
                    key.cluster(),
                    "heartBeat",
                    true);
            return routes.api() == 3 || answer.path("code").asInt() == 10_200;
        } catch (RegistryException unknown) {
            return false;
        }
    }

    @Override
    public @Nullable String objection(ServiceName service, Instance instance) {
        int length = instance.metadata().entrySet().stream()
                .mapToInt(each -> each.getKey().length() + each.getValue().length())
                .sum();
        if (http.api() > 1 && length + ADDED_LENGTH > MAX_METADATA_LENGTH) {
            return "with the key roster.copy that marks a replica, the metadata of an instance exceeds the"
                    + " default limit of Nacos";
        }
        return http.api() > 1 && CHINESE.matcher(service.name()).find()
                ? "Nacos allows no Chinese characters in the name"
                : null;
    }
}
