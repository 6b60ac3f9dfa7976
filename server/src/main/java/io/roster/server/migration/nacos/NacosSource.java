// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static io.roster.server.migration.nacos.NacosHttp.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.roster.server.admin.rollout.Observation.Listener;
import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.source.ClientReader;
import io.roster.server.migration.source.ClientReader.Remote;
import io.roster.server.migration.source.ConfigReader;
import io.roster.server.migration.source.ConfigReader.Version;
import io.roster.server.migration.source.OverrideEdit;
import io.roster.server.migration.source.ServerReader;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceAddress;
import io.roster.server.migration.source.SourceLoad;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.GroupedName;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows a Nacos. Versions 2 and 3 push their changes; version 1 is asked for all lists of a namespace at once. */
public final class NacosSource extends NacosRequests {
    private static final Logger log = LoggerFactory.getLogger(NacosSource.class);

    /** The pause between two questions to version 1, unless its answers take long. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The namespaces whose new names version 3 pushes. All its clients together may watch 20 patterns. */
    private static final int WATCHED_NAMESPACES = 5;

    private final SourceAddress address;
    private final SourceLoad load;
    private final Listener listener;
    private final String version;
    private final boolean isStandalone;
    private final NacosConfigs configs;
    private final NacosNamespaces finder;
    private final NacosClients clients;
    private final ServerReader servers;
    private final Map<String, NacosLink> links = new ConcurrentHashMap<>();
    private final Map<ServiceName, Listing> lists = new ConcurrentHashMap<>();

    /** Those whose lists are kept up to date. In version 1, a change removes a service until it is read again. */
    private final Set<ServiceName> followed = ConcurrentHashMap.newKeySet();

    private final Set<String> namespaces = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    // Confined to the thread that polls.
    private final Set<String> watched = new HashSet<>();
    private Map<ServiceName, JsonNode> polled = Map.of();
    private long probedNanos = System.nanoTime();
    private long nextPollNanos = System.nanoTime();

    private NacosSource(SourceAddress address, NacosHttp http, SourceLoad load, Listener listener, Workers workers)
            throws IOException {
        super(http);
        this.address = address;
        this.load = load;
        this.listener = listener;
        JsonNode state = http.open();
        this.version = text(state, "version");
        this.isStandalone = text(state, "startup_mode", "standalone_mode").equals("standalone");
        this.configs = new NacosConfigs(http, this::link, listener);
        this.finder = new NacosNamespaces(http, namespaces);
        this.clients = new NacosClients(this, configs, finder, workers);
        this.servers = isStandalone ? ServerReader.SINGLE : new NacosServers(http, kinds, address.servers());
    }

    public static Source open(SourceAddress address, SourceLoad load, Listener listener, Workers workers)
            throws IOException {
        return Source.first(address.servers(), server -> {
            NacosSource source =
                    new NacosSource(address, new NacosHttp(address, server, load), load, listener, workers);
            if (source.http.api() > 1) {
                source.link(ServiceName.DEFAULT_NAMESPACE);
            }
            return new Source(source, source);
        });
    }

    @Override
    public String product() {
        return (http.isNacos() ? "Nacos " : "Nacos API " + http.api() + " of ") + version;
    }

    @Override
    public boolean appliesSelectors() {
        return true;
    }

    @Override
    public boolean keepsOverrides() {
        return !version.startsWith("1.");
    }

    @Override
    public boolean isStandalone() {
        return isStandalone;
    }

    private synchronized NacosLink link(String namespace) throws IOException {
        NacosLink link = links.get(namespace);
        if (link == null) {
            link = new NacosLink(address, http, load, (type, body) -> onPush(namespace, type, body));
            try {
                link.open(SourceLoad.APP);
                links.put(namespace, link);
            } finally {
                if (isClosed || !links.containsKey(namespace)) {
                    link.close();
                }
            }
        }
        return link;
    }

    private void onPush(String namespace, String type, JsonNode body) {
        List<String> watchedName = Splitter.on("@@").limit(3).splitToList(text(body, "serviceKey"));
        if (type.equals("NotifySubscriberRequest")) {
            JsonNode list = body.path("serviceInfo");
            GroupedName name = GroupedName.parse(text(list, "name"), text(list, "groupName"));
            ServiceName service = new ServiceName(namespace, name.group(), name.name());
            if (followed.contains(service) && list.path("hosts").isArray()) {
                lists.put(service, listing(list));
                listener.onService(service);
            }
        } else if (watchedName.size() == 3) {
            listener.onService(new ServiceName(namespace, watchedName.get(1), watchedName.get(2)));
        } else {
            configs.onPush(namespace, type, body);
        }
    }

    @Override
    public void poll() throws IOException {
        http.login().check();
        if (http.wasNacos() && System.nanoTime() - probedNanos > PROBE_NANOS) {
            // After a change in DNS, the gRPC connections stay with Nacos, but HTTP requests may reach Roster.
            http.probe();
            probedNanos = System.nanoTime();
        }
        if (http.api() == 1) {
            pollLists();
            return;
        }
        for (NacosLink link : links.values()) {
            link.check();
        }
        for (String namespace : namespaces) {
            if (http.api() == 3 && watched.size() < WATCHED_NAMESPACES && watched.add(namespace)) {
                watchNames(namespace, "NamingFuzzyWatchRequest");
                watchNames(namespace, "ConfigFuzzyWatchRequest");
            }
        }
        for (String namespace : configs.namespacesToListen()) {
            configs.listen(namespace);
        }
    }

    private void watchNames(String namespace, String type) throws IOException {
        ObjectNode request = NacosLink.body()
                .put("namespace", namespace)
                .put("groupKeyPattern", namespace + ">>*>>*")
                .put("watchType", "WATCH")
                .put("initializing", true);
        request.putArray("receivedGroupKeys");
        try {
            link(namespace).call(type, request);
        } catch (RegistryException tooMany) {
            log.debug("Nacos does not push the new names in {}, so they are polled: {}", namespace, tooMany.text());
        }
    }

    private void pollLists() throws IOException {
        long startNanos = System.nanoTime();
        if (startNanos - nextPollNanos < 0) {
            return;
        }
        Map<ServiceName, JsonNode> now = new HashMap<>();
        for (String namespace : namespaces) {
            http.pages("/v1/ns/catalog/services", "", "namespaceId", namespace, "withInstances", true)
                    .forEach(each -> now.put(name(namespace, each), each));
        }
        Map<ServiceName, JsonNode> before = polled;
        polled = now;
        for (ServiceName service : Sets.union(before.keySet(), now.keySet())) {
            if (!Objects.equals(before.get(service), now.get(service))) {
                followed.remove(service);
                listener.onService(service);
            }
        }
        for (String namespace : configs.namespacesToListen()) {
            configs.poll(namespace);
        }
        long endNanos = System.nanoTime();
        nextPollNanos = endNanos + Math.max(POLL_NANOS, 2 * (endNanos - startNanos));
    }

    @Override
    public List<Namespace> namespaces() throws IOException {
        return finder.all();
    }

    /** The IP addresses of the applications that have registered for a followed service. */
    Set<String> providers() {
        return lists.values().stream()
                .flatMap(list -> list.instances().stream())
                .filter(each -> !each.isPersistent() && !MigrationMarks.isCopy(each))
                .map(each -> each.key().ip())
                .collect(Collectors.toSet());
    }

    @Override
    public Set<ServiceName> services(String namespace) throws IOException {
        Set<ServiceName> all = catalog(namespace);
        namespaces.add(namespace);
        return all;
    }

    @Override
    public Listing follow(ServiceName service) throws IOException {
        Listing received = received(service);
        // The thread that receives a push must not wait for requests.
        List<Instance> instances = kinds.corrected(service, received.instances());
        if (instances.equals(received.instances())) {
            return received;
        }
        Listing corrected = new Listing(instances, received.isProtected());
        lists.replace(service, received, corrected);
        return corrected;
    }

    private Listing received(ServiceName service) throws IOException {
        if (followed.add(service)) {
            lists.remove(service);
        }
        Listing known = lists.get(service);
        if (known != null) {
            return known;
        }
        Listing answered = listing(
                http.api() == 1
                        ? http.change("GET", "/v1/ns/instance/list", parameters(http, service))
                        : subscribe(service, true).path("serviceInfo"));
        // A push may have overtaken the answer.
        return Objects.requireNonNullElse(lists.putIfAbsent(service, answered), answered);
    }

    private JsonNode subscribe(ServiceName service, boolean isWanted) throws IOException {
        return link(service.namespace())
                .call(
                        "SubscribeServiceRequest",
                        NacosLink.body()
                                .put("namespace", service.namespace())
                                .put("groupName", service.group())
                                .put("serviceName", service.name())
                                .put("clusters", "")
                                .put("subscribe", isWanted));
    }

    @Override
    public void unfollow(ServiceName service) throws IOException {
        followed.remove(service);
        lists.remove(service);
        if (http.api() > 1) {
            subscribe(service, false);
        }
    }

    private Listing listing(JsonNode list) {
        listener.onListTime(list.path("lastRefTime").asLong());
        return new Listing(
                Streams.stream(NacosHttp.list(list.path("hosts"), "a subscription"))
                        .map(NacosRequests::instance)
                        .toList(),
                list.path("reachProtectionThreshold").asBoolean());
    }

    @Override
    public ClientReader clients() {
        return clients;
    }

    @Override
    public ServerReader cluster() {
        return servers;
    }

    @Override
    public ConfigReader configs() {
        return configs;
    }

    @Override
    public void write(ConfigKey key, String gray, @Nullable Version version, @Nullable Version replaced)
            throws IOException {
        configs.write(key, gray, version, replaced);
    }

    @Override
    public void override(ServiceName service, Instance instance) throws IOException {
        clients.override(service, instance);
    }

    @Override
    public void edit(ServiceName service, Instance shown, OverrideEdit edit) throws IOException {
        new NacosOverrides(http).edit(service, shown.key(), edit);
    }

    @Override
    public void redirect(Remote client, String server) throws IOException {
        clients.redirect(client, server);
    }

    @Override
    public void close() {
        isClosed = true;
        links.values().forEach(NacosLink::close);
    }
}
