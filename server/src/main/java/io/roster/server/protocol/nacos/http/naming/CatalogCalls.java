// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import static io.roster.server.protocol.nacos.http.call.NacosCalls.object;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.NacosSelectors;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.http.call.Page;
import io.roster.server.protocol.nacos.http.call.Page.PageOf;
import io.roster.server.protocol.nacos.model.GroupedName;
import io.roster.server.protocol.nacos.model.NacosHost;
import io.roster.server.protocol.nacos.model.NamePattern;
import io.roster.server.security.AccessControl;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.Parameters;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists of services, and the instances of a service including disabled ones. Thread: any. */
final class CatalogCalls {

    /** The most instances on one page of services: the answer is encoded as a whole. */
    private static final int MAX_INSTANCES = 10_000;

    private static final int MAX_NAMESPACES = 1_000;

    private final Registry registry;
    private final AccessControl access;
    private final FormReader reader;

    CatalogCalls(Registry registry, AccessControl access, FormReader reader) {
        this.registry = registry;
        this.access = access;
        this.reader = reader;
    }

    /** The service names of a group in the format of version 1. */
    void names(Exchange exchange) {
        names(exchange, Page.required(exchange.parameters()), "doms");
    }

    /** The service names of a group in the format of version 2. */
    void namesWrapped(Exchange exchange) {
        names(exchange, Page.of(exchange.parameters(), 20), "services");
    }

    private void names(Exchange exchange, Page page, String field) {
        NacosSelectors.checkOfList(reader.selector(exchange.parameters()));
        // Programs ask this, so it has the inherited services, too.
        List<ServiceName> all = Streams.stream(registry.inheritance()
                        .names(reader.namespace(exchange.parameters()), reader.group(exchange.parameters()), null))
                .filter(access.readable(exchange.caller()))
                .toList();
        exchange.data(object().put("count", all.size())
                .putPOJO(field, page.cut(all).stream().map(ServiceName::name).toList()));
    }

    /**
     * The namespace of a search, in which the caller must be able to read some service. A plain list stays empty instead,
     * because applications and health checks request it without needing any service.
     */
    private String searchedNamespace(Exchange exchange) {
        String namespace = reader.namespace(exchange.parameters());
        access.authorizeSomeService(exchange.caller(), namespace, exchange.action());
        return namespace;
    }

    /** The services of a namespace that the caller may see, in order. */
    private Stream<ServiceName> readable(Exchange exchange, String namespace, @Nullable String group) {
        return Streams.stream(registry.names(namespace, group, null)).filter(access.readable(exchange.caller()));
    }

    /** What a parameter selects; see {@link NamePattern#search}. Without it, everything is selected. */
    private static Predicate<String> pattern(Parameters parameters, String name) {
        String pattern = parameters.find(name);
        return pattern == null ? text -> true : NamePattern.search(name, pattern)::matches;
    }

    /** All service names by namespace. The key {@code META-INF/services} is the one that Nacos uses. */
    void search(Exchange exchange) {
        boolean isOfAll = reader.namedNamespace(exchange.parameters()) == null;
        Predicate<String> wanted = pattern(exchange.parameters(), "expr");
        Map<String, List<String>> found = new TreeMap<>();

        for (String namespace : isOfAll ? registry.namespaces(MAX_NAMESPACES) : List.of(searchedNamespace(exchange))) {
            if (!access.maySee(exchange.caller(), namespace)) {
                continue;
            }
            List<ServiceName> names = readable(exchange, namespace, null)
                    .filter(service -> wanted.test(service.name()) || wanted.test(GroupedName.of(service)))
                    .limit(Page.MAX_SIZE)
                    .toList();
            found.put(namespace, Lists.transform(names, GroupedName::of));
        }
        int count = found.values().stream().mapToInt(List::size).sum();
        exchange.data(new TreeMap<>(Map.of("META-INF/services", found, "count", count)));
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
                    Boolean.toString(snapshot.select(View.ALL, ListConsumer.Dialect.NACOS)
                            .isProtected()));
        }
    }

    private record Rows(int count, List<Row> serviceList) {}

    /** A service with all its instances. */
    private record Full(
            String serviceName, String groupName, Map<String, FullCluster> clusterMap, Map<String, String> metadata) {}

    private record FullCluster(String clusterName, List<NacosHost> hosts) {}

    void services(Exchange exchange) {
        Page page = Page.of(exchange.parameters(), 20);
        boolean withInstances = exchange.parameters().flag("withInstances", false);
        List<ServiceName> all = find(exchange, "hasIpCount");
        Stream<ServiceSnapshot> shown = shown(page, all, withInstances).stream();
        exchange.data(
                withInstances
                        ? shown.map(this::full).toList()
                        : new Rows(all.size(), shown.map(Row::of).toList()));
    }

    /** The same for version 3. */
    void servicesPaged(Exchange exchange) {
        NacosSelectors.checkOfList(reader.selector(exchange.parameters()));
        Page page = Page.of(exchange.parameters(), 100);
        boolean withInstances = exchange.parameters().flag("withInstances", false);
        Function<ServiceSnapshot, Object> format = withInstances ? this::full : Row::of;
        List<ServiceName> all = find(exchange, "ignoreEmptyService");
        exchange.data(PageOf.of(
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

    private List<ServiceName> find(Exchange exchange, String hideEmpty) {
        Parameters parameters = exchange.parameters();
        boolean isSearch = parameters.find("serviceNameParam") != null || parameters.find("groupNameParam") != null;
        String namespace = isSearch ? searchedNamespace(exchange) : reader.namespace(parameters);
        Predicate<String> name = pattern(parameters, "serviceNameParam");
        Predicate<String> group = pattern(parameters, "groupNameParam");
        boolean isEmptyHidden = parameters.flag(hideEmpty, false);
        Predicate<ServiceName> wanted = service -> name.test(service.name())
                && group.test(service.group())
                && (!isEmptyHidden || registry.snapshot(service).all().total() > 0);
        return readable(exchange, namespace, null).filter(wanted).toList();
    }

    private Full full(ServiceSnapshot snapshot) {
        Map<String, List<NacosHost>> clusters = snapshot.all().instances().stream()
                .map(instance -> NacosHost.of(snapshot.service(), instance, reader.limits()))
                .collect(Collectors.groupingBy(NacosHost::cluster, TreeMap::new, Collectors.toList()));
        Map<String, FullCluster> map = new TreeMap<>();
        clusters.forEach((name, hosts) -> map.put(name, new FullCluster(name, hosts)));
        Map<String, String> metadata =
                MetadataView.settings(registry.settings(snapshot.service())).declared();
        return new Full(
                snapshot.service().name(), snapshot.service().group(), map, metadata == null ? Map.of() : metadata);
    }

    private record ServiceAndClusters(ServiceDetail.Version1 service, List<ServiceDetail.Cluster1> clusters) {}

    void service(Exchange exchange, ServiceName service) {
        checkExists(service);
        exchange.answerWhen(
                ServiceDetail.of(exchange, registry, service).thenApply(ServiceDetail::forVersion1),
                detail -> exchange.data(new ServiceAndClusters(detail, detail.clusters())));
    }

    /** The same for the console API. */
    void serviceWrapped(Exchange exchange, ServiceName service) {
        checkExists(service);
        exchange.answerWhen(ServiceDetail.of(exchange, registry, service), exchange::data);
    }

    private record Hosts(List<NacosHost> list, int count) {}

    /** The instances of one cluster, including disabled ones. */
    void instances(Exchange exchange, ServiceName service) {
        checkExists(service);
        String cluster = reader.decoder().cluster(exchange.parameters().required("clusterName"));
        Page page = Page.of(exchange.parameters(), 100);
        exchange.answerWhen(
                registry.inheritance().claims(service, registry::claims).thenApply(exchange::reserveList), claims -> {
                    List<NacosHost> hosts = hosts(service, claims).stream()
                            .filter(host -> host.cluster().equals(cluster))
                            .toList();
                    if (hosts.isEmpty()) {
                        throw NacosError.notFound("cluster " + cluster + " is not found!");
                    }
                    exchange.data(new Hosts(page.cut(hosts), hosts.size()));
                });
    }

    /** The same for version 3, of all clusters unless one is named. */
    void instancesBare(Exchange exchange, ServiceName service) {
        withInstances(exchange, service, exchange::data);
    }

    /** The same for the console API. */
    void instancesPaged(Exchange exchange, ServiceName service) {
        Page page = Page.of(exchange.parameters(), 100);
        withInstances(exchange, service, all -> exchange.data(PageOf.of(page, all.size(), page.cut(all))));
    }

    private void withInstances(Exchange exchange, ServiceName service, Consumer<List<NacosHost>> answer) {
        checkExists(service);
        String cluster = exchange.parameters().find("clusterName");
        boolean isHealthyOnly = exchange.parameters().flag("healthyOnly", false);
        exchange.answerWhen(
                registry.inheritance().claims(service, registry::claims).thenApply(exchange::reserveList),
                claims -> answer.accept(hosts(service, claims).stream()
                        .filter(host -> cluster == null || host.cluster().equals(cluster))
                        .filter(host -> !isHealthyOnly || host.instance().isHealthy())
                        .toList()));
    }

    private List<NacosHost> hosts(ServiceName service, List<ClaimView> claims) {
        return claims.stream()
                .filter(ClaimView::isNewest)
                .map(ClaimView::effective)
                .map(instance -> NacosHost.of(service, instance, reader.limits()))
                .toList();
    }

    private void checkExists(ServiceName service) {
        if (!registry.inheritance().exists(service)) {
            throw NacosError.of(404, ErrorCode.SERVER, "service " + GroupedName.of(service) + " is not found!");
        }
    }
}
