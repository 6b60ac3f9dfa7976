// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static io.roster.server.migration.nacos.NacosHttp.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ImmutableMultimap;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import com.google.common.collect.Streams;
import com.google.common.collect.TreeMultimap;
import com.google.common.primitives.Ints;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.source.ClientReader;
import io.roster.server.migration.source.ClientReader.Place;
import io.roster.server.migration.source.ClientReader.Remote;
import io.roster.server.migration.source.ClientReader.Usage;
import io.roster.server.migration.source.SourceLoad;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.PermissionText;
import io.roster.server.protocol.nacos.model.UnservedFeature;
import io.roster.server.security.authentication.Account;
import io.roster.server.security.authentication.UserRole;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.text.Text;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The clients and the accounts of a Nacos. Each of its servers knows only its own connections. */
final class NacosClients implements ClientReader {
    private static final String HEARTBEATS = "#true";

    private final NacosSource source;
    private final NacosHttp http;
    private final NacosConfigs configs;
    private final NacosNamespaces namespaces;
    private final Workers workers;

    /** Before version 2.2: the registrations by client at the last call of {@link #all}. */
    private volatile Multimap<String, Place> matched = ImmutableMultimap.of();

    /** The connections at the last call of {@link #all}, by ID. */
    private volatile Map<String, Connection> listed = Map.of();

    /** Before version 2.2: saves reading each service for each count. All its instances are of one kind. */
    private final Cache<ServiceName, Boolean> persistent = CacheBuilder.newBuilder()
            .maximumSize(200_000)
            .expireAfterWrite(Duration.ofMinutes(1))
            .build();

    /**
     * A gRPC connection.
     *
     * @param ip as the client states it
     * @param peerIp as Nacos sees it
     * @param module what it is used for, as the client reports
     * @param tenant its namespace, which only configuration clients report
     */
    private record Connection(
            Remote client,
            String ip,
            String peerIp,
            String module,
            @Nullable String tenant) {}

    NacosClients(NacosSource source, NacosConfigs configs, NacosNamespaces namespaces, Workers workers) {
        this.workers = workers;
        this.source = source;
        this.http = source.http;
        this.configs = configs;
        this.namespaces = namespaces;
    }

    @Override
    public List<String> servers() throws IOException {
        return NacosServers.advertised(http, state -> !state.equals("DOWN"));
    }

    private String path(String rest) {
        return http.of("/v2/", "/v3/admin/") + rest;
    }

    @Override
    public @Nullable List<Remote> all() throws IOException {
        if (http.api() == 1) {
            return null;
        }
        List<Connection> connections = connections();
        listed = connections.stream()
                .collect(Collectors.toMap(each -> each.client().id(), each -> each, (first, same) -> first));
        List<Remote> others = listsRegistrations() ? heartbeatSenders() : matchInstances(connections);
        return Stream.concat(connections.stream().map(Connection::client), others.stream())
                .toList();
    }

    private boolean listsRegistrations() {
        return http.api() > 1 && !http.isBefore(2, 2, 0);
    }

    private List<Connection> connections() throws IOException {
        List<Connection> all = new ArrayList<>();
        for (String server : servers()) {
            JsonNode connections = http.at(server).get(path("core/loader/current"));
            if (!connections.isObject()) {
                throw RegistryException.precondition("the response about connections has no list");
            }
            for (JsonNode connection : connections) {
                JsonNode meta = connection.path("metaInfo");
                String version = text(meta, "version");
                String module = text(meta.path("labels"), "module");
                if (!text(meta.path("labels"), "source").equals("cluster") && !version.equals(SourceLoad.APP)) {
                    all.add(new Connection(
                            new Remote(
                                    text(meta, "connectionId"),
                                    server,
                                    null,
                                    version,
                                    ClientReader.followsReset(version),
                                    UnservedFeature.ofModule(module)),
                            text(meta, "clientIp"),
                            text(meta, "remoteIp"),
                            module,
                            meta.path(http.of("tenant", "namespaceId")).textValue()));
                }
            }
        }
        return all;
    }

    private List<Remote> heartbeatSenders() throws IOException {
        return Streams.stream(NacosHttp.list(http.get(path("ns/client/list")), "the list of clients"))
                .map(JsonNode::asText)
                .filter(id -> id.contains(HEARTBEATS))
                .map(this::heartbeatSender)
                .toList();
    }

    /** Nacos writes an IPv6 address without brackets. */
    private Remote heartbeatSender(String id) {
        String sent = id.substring(0, id.indexOf(HEARTBEATS));
        Integer port = Ints.tryParse(sent.substring(sent.lastIndexOf(':') + 1));
        String address = port == null ? sent : Text.address(Text.host(sent), port);
        return new Remote(id, http.server().toString(), address, "HTTP (1.x)", false);
    }

    /** Gives each instance to the connections from its IP address. Returns a client for each address without one. */
    private List<Remote> matchInstances(List<Connection> connections) throws IOException {
        Multimap<String, String> idsByIp = TreeMultimap.create();
        for (Connection each : connections) {
            if (!each.module().equals("config")) {
                idsByIp.put(each.ip(), each.client().id());
                idsByIp.put(each.peerIp(), each.client().id());
            }
        }
        ImmutableMultimap.Builder<String, Place> places = ImmutableMultimap.builder();
        Set<String> others = new TreeSet<>();
        for (Namespace namespace : namespaces.all()) {
            for (Place place : ephemeralInstances(namespace.id())) {
                idsByIp.get(place.key().ip()).forEach(id -> places.put(id, place));
                if (!idsByIp.containsKey(place.key().ip())) {
                    String id = Text.address(place.key().ip(), place.key().port()) + HEARTBEATS;
                    others.add(id);
                    places.put(id, place);
                }
            }
        }
        matched = places.build();
        return others.stream().map(this::heartbeatSender).toList();
    }

    /** Without copies. */
    private List<Place> ephemeralInstances(String namespace) throws IOException {
        List<Place> all = new ArrayList<>();
        for (JsonNode row :
                http.pages("/v1/ns/catalog/services", "", "namespaceId", namespace, "withInstances", true)) {
            ServiceName service = NacosRequests.name(namespace, row);
            for (Map.Entry<String, JsonNode> cluster : row.path("clusterMap").properties()) {
                for (JsonNode host : cluster.getValue().path("hosts")) {
                    if (!host.path("metadata").has(MigrationMarks.MARK) && !isPersistent(service)) {
                        all.add(new Place(
                                service,
                                new InstanceKey(
                                        text(host, "ip"), host.path("port").asInt(), cluster.getKey())));
                    }
                }
            }
        }
        return all;
    }

    private boolean isPersistent(ServiceName service) throws IOException {
        Boolean known = persistent.getIfPresent(service);
        if (known == null) {
            SourceReader.Details details = source.details(service);
            known = details != null && details.instances().stream().anyMatch(Instance::isPersistent);
            persistent.put(service, known);
        }
        return known;
    }

    @Override
    public Usage usage() throws IOException {
        NacosUsage usage = new NacosUsage(http, configs);
        // Nacos does not list the clients that listen over HTTP, but most of them have an instance.
        Set<String> ips = new HashSet<>(source.providers());
        if (http.api() == 1) {
            usage.addUnknown("Nacos 1 cannot list its clients");
        } else {
            usage.attempt("clients", () -> {
                for (Connection each : connections()) {
                    ips.add(each.ip());
                    if (listsRegistrations() && !each.module().equals("config")) {
                        usage.addSubscriptionsOf(each.client());
                    }
                }
            });
        }
        ips.forEach(usage::addListenersAt);
        usage.attempt("services", () -> {
            for (Namespace namespace : namespaces.all()) {
                if (!listsRegistrations()) {
                    source.catalog(namespace.id()).forEach(usage::addSubscribersOf);
                }
            }
        });
        if (!namespaces.problem().isEmpty()) {
            usage.addUnknown(namespaces.problem());
        }
        return usage.read(workers);
    }

    /** @param kind {@code publish} or {@code subscribe} */
    static Stream<JsonNode> rows(NacosHttp http, Remote client, String kind) throws IOException {
        String path = http.of("/v2", "/v3/admin") + "/ns/client/" + kind + "/list";
        try {
            return Streams.stream(NacosHttp.list(http.at(client.server()).get(path, "clientId", client.id()), path));
        } catch (RegistryException refusal) {
            // It has ended, or uses only configurations.
            if (refusal.text().contains("not exist")) {
                return Stream.of();
            }
            throw refusal;
        }
    }

    static ServiceName service(JsonNode row) {
        return new ServiceName(
                text(row, "namespaceId", "namespace"), text(row, "groupName", "group"), text(row, "serviceName"));
    }

    @Override
    public List<Place> registrations(Remote client) throws IOException {
        if (!listsRegistrations()) {
            return List.copyOf(matched.get(client.id()));
        }
        return rows(http, client, "publish")
                .map(each -> {
                    JsonNode instance = each.path(http.of("registeredInstance", "publisherInfo"));
                    String cluster = text(instance, "clusterName", "cluster");
                    return new Place(
                            service(each),
                            new InstanceKey(
                                    text(instance, "ip"),
                                    instance.path("port").asInt(),
                                    cluster.isEmpty() ? InstanceKey.DEFAULT_CLUSTER : cluster));
                })
                .toList();
    }

    @Override
    public @Nullable Set<String> namespaces(Remote client) throws IOException {
        Connection connection = listed.get(client.id());
        if (connection != null && connection.module().equals("config")) {
            String tenant = connection.tenant();
            // Nacos lists listeners only by IP address, which several clients may share.
            return tenant == null
                    ? new NacosUsage(http, configs).namespacesListenedAt(connection.ip())
                    : Set.of(NacosHttp.namespace(tenant));
        }
        Set<String> used = new TreeSet<>();
        registrations(client).forEach(place -> used.add(place.service().namespace()));
        if (!listsRegistrations()) {
            return used.isEmpty() ? null : used;
        }
        if (client.address() == null) {
            rows(http, client, "subscribe").forEach(row -> used.add(service(row).namespace()));
        }
        return used;
    }

    @Override
    public String address(Remote client) {
        Connection connection = listed.get(client.id());
        return connection == null ? ClientReader.super.address(client) : connection.ip();
    }

    void redirect(Remote client, String address) throws IOException {
        http.at(client.server())
                .change(
                        http.of("GET", "POST"),
                        path("core/loader/reloadClient"),
                        List.of("connectionId", client.id(), "redirectAddress", address));
    }

    void override(ServiceName service, Instance instance) throws IOException {
        http.change(
                "PUT",
                http.of("/v1/ns/instance", "/v3/admin/ns/instance"),
                NacosRequests.parameters(http, service, instance));
    }

    private List<JsonNode> accounts(String kind) throws IOException {
        return http.pages(
                http.of("/v1/auth/" + kind + 's', "/v3/auth/" + kind + "/list"), "pageItems", "search", "accurate");
    }

    @Override
    public Users users() throws IOException {
        Map<String, List<Grant>> grants = new TreeMap<>();
        Multimap<String, String> roles = TreeMultimap.create();
        Multimap<String, String> leftOut = TreeMultimap.create();
        Multimap<String, Grant> writeOnly = LinkedHashMultimap.create();
        for (JsonNode each : accounts("role")) {
            roles.put(text(each, "username"), text(each, "role"));
            grants.putIfAbsent(text(each, "role"), new ArrayList<>());
        }
        for (JsonNode each : accounts("permission")) {
            try {
                List<Grant> ofRole = grants.computeIfAbsent(text(each, "role"), role -> new ArrayList<>());
                Grant grant = new PermissionText(text(each, "resource"), text(each, "action")).grant();
                ofRole.add(grant);
                if (text(each, "action").equals("w")) {
                    writeOnly.put(text(each, "role"), grant);
                }
            } catch (RegistryException unknown) {
                leftOut.put(text(each, "role"), unknown.text());
            }
        }
        grants.remove(UserRole.ADMIN.name());
        return new Users(
                accounts("user").stream()
                        .map(each -> new Account(
                                text(each, "username"),
                                PrincipalView.Kind.USER,
                                text(each, "password"),
                                List.of(),
                                List.copyOf(roles.get(text(each, "username"))),
                                0))
                        .toList(),
                grants.entrySet().stream()
                        .map(role -> new UserRole(role.getKey(), role.getValue(), 0))
                        .toList(),
                leftOut,
                writeOnly);
    }

    @Override
    public boolean needsLogin() {
        // By default, version 3 wants a login only for its admin routes.
        return !token().isEmpty()
                && http.needsToken(
                        http.of("/v1/cs/configs", "/v3/client/cs/config"),
                        "dataId",
                        SourceLoad.APP,
                        http.of("group", "groupName"),
                        ServiceName.DEFAULT_GROUP);
    }

    @Override
    public String token() {
        return http.login().token();
    }

    @Override
    public List<String> notes() {
        List<String> notes = new ArrayList<>();
        notes.add(
                configs.logsGrays()
                        ? "only its history shows gray versions that select clients by tag, so Roster misses those"
                                + " that are older than the history"
                        : "it cannot list gray versions that select clients by tag, so check yourself that it has"
                                + " none; they are not copied");
        if (!configs.hasGray()) {
            notes.add("it fails to read its gray versions, so none is copied");
        }
        if (http.api() == 1) {
            notes.add("it cannot list or redirect its clients; to cut them over, change their DNS name or"
                    + " address server");
            notes.add("it cannot detect concurrent changes to a configuration, so edit each one in only one registry");
        } else {
            notes.add("if Roster is down, Nacos keeps the replicas of Roster's instances for 2 to 3 minutes;"
                    + " for longer, raise nacos.naming.client.expired.time in Nacos");
        }
        if (http.isBefore(2, 1, 0)) {
            notes.add("it cannot store the key of an encrypted configuration, so these are not copied to Nacos");
        }
        if (http.api() == 2 && !listsRegistrations()) {
            notes.add("it does not say which client has registered an instance, so they are matched by IP address");
        }
        if (!source.kinds.problem().isEmpty()) {
            notes.add("after a restart it can list persistent instances as ephemeral, so check their number above."
                    + " Roster cannot verify it: " + source.kinds.problem());
        }
        if (!namespaces.problem().isEmpty()) {
            notes.add(namespaces.problem());
        }
        if (http.api() == 3) {
            notes.add("it does not list a namespace that was never created and has only services; create it in"
                    + " either registry");
        }
        if (http.api() == 3 && http.isBefore(3, 1, 0)) {
            notes.add(
                    "if 2.x and 3.x clients listen to one configuration in public, it can notify 3.x clients 3 minutes late");
        }
        return notes;
    }
}
