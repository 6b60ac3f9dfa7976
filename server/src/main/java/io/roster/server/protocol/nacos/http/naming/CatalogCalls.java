// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.HttpContext;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.http.call.Page;
import io.roster.server.protocol.nacos.http.call.Page.PageOf;
import io.roster.server.protocol.nacos.model.GroupedName;
import io.roster.server.protocol.nacos.model.Host;
import io.roster.server.protocol.nacos.model.ServiceInfo;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.Parameters;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Lists of services, and the instances of a service including disabled ones. Thread: any. */
final class CatalogCalls {

    /** The most instances on one page of services: the answer is encoded as a whole. */
    private static final int MAX_INSTANCES = 10_000;

    private final ProtocolContext shared;
    private final Registry registry;
    private final FormReader reader;
    private final ServiceSearch search;

    CatalogCalls(HttpContext context) {
        this.shared = context.shared();
        this.registry = shared.registry();
        this.reader = context.reader();
        this.search = new ServiceSearch(registry);
    }

    private record Doms(int count, List<String> doms) {}

    private record Services(int count, List<String> services) {}

    /** The service names of a group in the format of version 1. */
    void names(Exchange exchange) {
        Page page = Page.required(exchange.parameters());
        ofGroup(exchange, all -> new Doms(all.size(), bare(page.cut(all))));
    }

    /** The service names of a group in the format of version 2. */
    void namesWrapped(Exchange exchange) {
        Page page = Page.of(exchange.parameters(), 20);
        ofGroup(exchange, all -> new Services(all.size(), bare(page.cut(all))));
    }

    private void ofGroup(Exchange exchange, Function<List<ServiceName>, Object> answer) {
        String namespace = reader.namespace(exchange.parameters());
        String group = reader.group(exchange.parameters());
        exchange.continueLater(() -> exchange.data(answer.apply(search.names(namespace, group, readable(exchange)))));
    }

    /** The services that the caller may see. */
    private Predicate<ServiceName> readable(Exchange exchange) {
        return shared.access().readable(exchange.caller());
    }

    private static List<String> bare(List<ServiceName> services) {
        return services.stream().map(ServiceName::name).toList();
    }

    /** All service names by namespace. The key {@code META-INF/services} is the one that Nacos uses. */
    void search(Exchange exchange) {
        String only = exchange.parameters().find("namespaceId");
        Predicate<String> wanted = ServiceSearch.pattern(exchange.parameters(), "expr");
        exchange.continueLater(() -> {
            Map<String, List<String>> found = new TreeMap<>();
            Predicate<ServiceName> readable = readable(exchange);
            for (String namespace : only == null ? search.namespaces() : List.of(only)) {
                if (!shared.access().maySee(exchange.caller(), namespace)) {
                    continue;
                }
                found.put(
                        namespace,
                        search.names(namespace, null, readable.and(service -> wanted.test(service.name()))).stream()
                                .limit(Page.MAX_SIZE)
                                .map(GroupedName::of)
                                .toList());
            }
            int count = found.values().stream().mapToInt(List::size).sum();
            exchange.data(new TreeMap<>(Map.of("META-INF/services", found, "count", count)));
        });
    }

    /** One row of a list of services. */
    private record Row(
            String name,
            String groupName,
            int clusterCount,
            int ipCount,
            int healthyInstanceCount,
            String triggerFlag) {

        static Row of(ServiceSnapshot snapshot) {
            SelectedInstances all = snapshot.all();
            long clusters = all.instances().stream()
                    .map(instance -> instance.key().cluster())
                    .distinct()
                    .count();
            return new Row(
                    snapshot.service().name(),
                    snapshot.service().group(),
                    (int) clusters,
                    all.total(),
                    all.healthy(),
                    Boolean.toString(ServiceInfo.isProtected(snapshot, all)));
        }
    }

    private record Rows(int count, List<Row> serviceList) {}

    /** A service with all its instances. */
    private record Full(
            String serviceName, String groupName, Map<String, FullCluster> clusterMap, Map<String, String> metadata) {}

    private record FullCluster(String clusterName, List<Host> hosts) {}

    void services(Exchange exchange) {
        Page page = Page.of(exchange.parameters(), 20);
        boolean withInstances = exchange.parameters().flag("withInstances", false);
        find(exchange, "hasIpCount", all -> {
            List<ServiceSnapshot> shown = shown(page, all, withInstances);
            return withInstances
                    ? shown.stream().map(this::full).toList()
                    : new Rows(all.size(), shown.stream().map(Row::of).toList());
        });
    }

    /** The same for version 3. */
    void servicesPaged(Exchange exchange) {
        Page page = Page.of(exchange.parameters(), 100);
        boolean withInstances = exchange.parameters().flag("withInstances", false);
        Function<ServiceSnapshot, Object> format = withInstances ? this::full : Row::of;
        find(
                exchange,
                "ignoreEmptyService",
                all -> PageOf.of(
                        page,
                        all.size(),
                        shown(page, all, withInstances).stream().map(format).toList()));
    }

    /** The lists of the services on a page. */
    private List<ServiceSnapshot> shown(Page page, List<ServiceName> all, boolean withInstances) {
        List<ServiceSnapshot> shown =
                page.cut(all).stream().map(registry::snapshot).toList();
        int instances = shown.stream().mapToInt(each -> each.all().total()).sum();
        if (withInstances && shown.size() > 1 && instances > MAX_INSTANCES) {
            throw HttpError.illegal(
                    "pageSize",
                    "the page has " + instances + " instances, it should have at most " + MAX_INSTANCES + ".");
        }
        return shown;
    }

    private void find(Exchange exchange, String hideEmpty, Function<List<ServiceName>, Object> answer) {
        Parameters parameters = exchange.parameters();
        String namespace = reader.namespace(parameters);
        Predicate<String> name = ServiceSearch.pattern(parameters, "serviceNameParam");
        Predicate<String> group = ServiceSearch.pattern(parameters, "groupNameParam");
        boolean isEmptyHidden = parameters.flag(hideEmpty, false);
        Predicate<ServiceName> wanted = service -> name.test(service.name())
                && group.test(service.group())
                && (!isEmptyHidden || registry.snapshot(service).all().total() > 0);
        exchange.continueLater(() -> exchange.data(
                answer.apply(search.names(namespace, null, readable(exchange).and(wanted)))));
    }

    private Full full(ServiceSnapshot snapshot) {
        Map<String, List<Host>> clusters = snapshot.all().instances().stream()
                .map(instance -> Host.of(snapshot.service(), instance, instance.isHealthy(), reader.limits()))
                .collect(Collectors.groupingBy(Host::cluster, TreeMap::new, Collectors.toList()));
        Map<String, FullCluster> map = new TreeMap<>();
        clusters.forEach((name, hosts) -> map.put(name, new FullCluster(name, hosts)));
        Map<String, String> metadata = registry.settings(snapshot.service()).declared();
        return new Full(
                snapshot.service().name(), snapshot.service().group(), map, metadata == null ? Map.of() : metadata);
    }

    private record ServiceAndClusters(ServiceDetail.Version1 service, List<ServiceDetail.Cluster1> clusters) {}

    void service(Exchange exchange, ServiceName service) {
        checkExists(service);
        ServiceDetail.Version1 detail = ServiceDetail.of(registry, service).forVersion1();
        exchange.data(new ServiceAndClusters(detail, detail.clusters()));
    }

    private record Hosts(List<Host> list, int count) {}

    /** The instances of one cluster, including disabled ones. */
    void instances(Exchange exchange, ServiceName service) {
        checkExists(service);
        String cluster = reader.cluster(exchange.parameters().required("clusterName"));
        Page page = Page.of(exchange.parameters(), 100);
        exchange.answerWhen(registry.claims(service), claims -> {
            List<Host> hosts = hosts(service, claims).stream()
                    .filter(host -> host.cluster().equals(cluster))
                    .toList();
            if (hosts.isEmpty()) {
                throw NacosError.of(404, ErrorCode.RESOURCE_NOT_FOUND, "cluster " + cluster + " is not found!");
            }
            exchange.data(new Hosts(page.cut(hosts), hosts.size()));
        });
    }

    /** The same for version 3, of all clusters unless one is named. */
    void instancesBare(Exchange exchange, ServiceName service) {
        checkExists(service);
        String cluster = exchange.parameters().find("clusterName");
        exchange.answerWhen(
                registry.claims(service),
                claims -> exchange.data(hosts(service, claims).stream()
                        .filter(host -> cluster == null || host.cluster().equals(cluster))
                        .toList()));
    }

    private List<Host> hosts(ServiceName service, List<ClaimView> claims) {
        return claims.stream()
                .filter(ClaimView::isNewest)
                .map(ClaimView::effective)
                .map(instance -> Host.of(service, instance, instance.isHealthy(), reader.limits()))
                .toList();
    }

    private void checkExists(ServiceName service) {
        if (!registry.exists(service)) {
            throw NacosError.of(404, ErrorCode.SERVER, "service " + GroupedName.of(service) + " is not found!");
        }
    }
}
