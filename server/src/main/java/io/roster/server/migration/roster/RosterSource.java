// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.roster;

import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.Claim;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ClientSummary;
import io.roster.proto.v1.DeregisterInstanceRequest;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.GetServiceRequest;
import io.roster.proto.v1.HeartbeatRequest;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.ListClaimsRequest;
import io.roster.proto.v1.ListClientsRequest;
import io.roster.proto.v1.ListClientsResponse;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.ListNamespacesRequest;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.ListServicesResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.ServiceDeclaration;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.ServiceSummary;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.proto.v1.SetServiceRequest;
import io.roster.proto.v1.Subscribe;
import io.roster.proto.v1.Unsubscribe;
import io.roster.proto.xds.Listener;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.Zones;
import io.roster.server.migration.source.ClientReader;
import io.roster.server.migration.source.ConfigReader;
import io.roster.server.migration.source.ConfigReader.Version;
import io.roster.server.migration.source.OtherSite;
import io.roster.server.migration.source.OverrideEdit;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceAddress;
import io.roster.server.migration.source.SourceLoad;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.migration.source.SourceWriter;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The services of another Roster. Its pushes say only which one has changed: its lists lack the hidden copies, so the
 * registrations are read.
 */
public final class RosterSource implements SourceReader, SourceWriter, ClientReader {
    private static final int PAGE = 1_000;
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int MAX_CLIENT_PAGES = 1_000;

    private final SourceAddress address;
    private final RosterLink link;
    private final SourceLoad load;
    private final Listener listener;
    private final ServerSummary server;
    private final RosterConfigs configs;

    /** Guarded by this object's lock. */
    private final StreamObserver<ClientMessage> stream;

    private final Set<ServiceName> subscribed = ConcurrentHashMap.newKeySet();

    /** Those that have not changed since their lists were read. */
    private final Set<ServiceName> unchanged = ConcurrentHashMap.newKeySet();

    private final Map<ServiceName, Listing> lists = new ConcurrentHashMap<>();
    private final Map<ServiceName, Long> settingsRevisions = new ConcurrentHashMap<>();
    private long checkedNanos = System.nanoTime();

    private RosterSource(SourceAddress address, RosterLink link, SourceLoad load, Listener listener)
            throws IOException {
        this.address = address;
        this.link = link;
        this.load = load;
        this.listener = listener;
        this.server = summary();
        // All releases before 0.5 report this version. Their lists of registrations show no failed health checks.
        if (server.getVersion().startsWith("0.1.")) {
            throw new IOException(
                    "the source runs Roster 0.4 or older, which is too old for a migration. Upgrade it first");
        }
        this.configs = new RosterConfigs(link, load, listener);
        this.stream = RegistryGrpc.newStub(link.authenticated()).connect(link.observer(this::onMessage));
        send(ClientMessage.newBuilder()
                .setHello(Hello.newBuilder()
                        .setClientKind(ClientKind.CLIENT_KIND_CONNECTION)
                        .setApp(SourceLoad.APP)
                        // No instance is in this zone, so the mirror gets whole lists.
                        .putLabels(Zones.KEY, "*")
                        .setAcceptsParts(true)));
    }

    public static Source open(SourceAddress address, SourceLoad load, Listener listener) throws IOException {
        return Source.first(address.servers(), server -> {
            RosterLink link = new RosterLink(address, server, load);
            try {
                RosterSource source = new RosterSource(address, link, load, listener);
                return new Source(source, source);
            } catch (IOException | RuntimeException failure) {
                link.close();
                throw failure;
            }
        });
    }

    private ServerSummary summary() throws IOException {
        return link.call(OperatorGrpc.getGetServerMethod(), GetServerRequest.getDefaultInstance());
    }

    private synchronized void send(ClientMessage.Builder message) {
        stream.onNext(message.build());
    }

    private void onMessage(ServerMessage message) {
        if (message.hasSnapshot() || message.hasDiff()) {
            load.onPush();
            onChange(name(
                    message.hasDiff()
                            ? message.getDiff().getService()
                            : message.getSnapshot().getService()));
        } else if (message.hasGoAway()
                || (message.hasReply() && message.getReply().getCode() != Reply.Code.CODE_OK)) {
            link.end(
                    message.hasReply()
                            ? message.getReply().getMessage()
                            : message.getGoAway().getMessage());
        }
    }

    private void onChange(ServiceName service) {
        unchanged.remove(service);
        listener.onService(service);
    }

    private static ServiceName name(ServiceRef service) {
        return new ServiceName(service.getNamespace(), service.getGroup(), service.getName());
    }

    @Override
    public String product() {
        return "Roster " + server.getVersion();
    }

    @Override
    public void poll() throws IOException {
        if (System.nanoTime() - checkedNanos > CHECK_NANOS) {
            checkedNanos = System.nanoTime();
            summary();
        }
        link.check();
    }

    @Override
    public List<Namespace> namespaces() throws IOException {
        return link
                .call(OperatorGrpc.getListNamespacesMethod(), ListNamespacesRequest.getDefaultInstance())
                .getNamespacesList()
                .stream()
                .map(each -> new Namespace(each.getId(), each.getName(), each.getDescription(), each.getParent()))
                .toList();
    }

    @Override
    public void put(Namespace namespace) throws IOException {
        SetNamespaceRequest.Builder request = SetNamespaceRequest.newBuilder();
        request.getNamespaceBuilder()
                .setId(namespace.id())
                .setName(namespace.name())
                .setDescription(namespace.description());
        link.call(OperatorGrpc.getSetNamespaceMethod(), request.build());
    }

    @Override
    public Set<ServiceName> services(String namespace) throws IOException {
        Set<ServiceName> all = new HashSet<>();
        ListServicesRequest.Builder request =
                ListServicesRequest.newBuilder().setNamespace(namespace).setPageSize(PAGE);
        int pages = 0;
        do {
            ListServicesResponse page = link.call(RegistryGrpc.getListServicesMethod(), request.build());
            for (ServiceSummary each : page.getServicesList()) {
                ServiceName service = name(each.getService());
                all.add(service);
                if (subscribed.contains(service)
                        && !Objects.equals(
                                settingsRevisions.put(service, each.getSettingsRevision()),
                                each.getSettingsRevision())) {
                    onChange(service);
                }
            }
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty() && ++pages < PAGE);
        return all;
    }

    @Override
    public Listing follow(ServiceName service) throws IOException {
        if (subscribed.add(service)) {
            send(ClientMessage.newBuilder()
                    .setSubscribe(Subscribe.newBuilder().setService(NativeEncoder.ref(service))));
        }
        if (unchanged.add(service)) {
            lists.remove(service);
        }
        Listing list = lists.get(service);
        if (list == null) {
            list = new Listing(instances(service).filter(Instance::isEnabled).toList(), false);
            lists.put(service, list);
        }
        return list;
    }

    /** The newest registration of each instance, and all copies. */
    private Stream<Instance> instances(ServiceName service) throws IOException {
        return link
                .call(
                        OperatorGrpc.getListClaimsMethod(),
                        ListClaimsRequest.newBuilder()
                                .setService(NativeEncoder.ref(service))
                                .build())
                .getClaimsList()
                .stream()
                .filter(claim -> claim.getNewest() || claim.getInstance().containsMetadata(MigrationMarks.MARK))
                .filter(claim -> !claim.getHiddenByVip())
                .map(RosterSource::instance);
    }

    private static Instance instance(Claim claim) {
        var sent = claim.getInstance();
        var override = claim.getOverride();
        Instance registered = new Instance(
                new InstanceKey(sent.getIp(), sent.getPort(), sent.getCluster()),
                sent.getWeight(),
                sent.getEnabled(),
                sent.getHealthy(),
                sent.getMetadataMap());
        return new InstanceOverride(
                        override.hasEnabled() ? (Boolean) override.getEnabled() : null,
                        override.hasWeight() ? (Double) override.getWeight() : null,
                        override.getMetadataMap())
                .applyTo(sent.getEphemeral() ? registered : registered.asPersistent());
    }

    @Override
    public void unfollow(ServiceName service) {
        if (subscribed.remove(service)) {
            send(ClientMessage.newBuilder()
                    .setUnsubscribe(Unsubscribe.newBuilder().setService(NativeEncoder.ref(service))));
        }
        unchanged.remove(service);
        lists.remove(service);
        settingsRevisions.remove(service);
    }

    @Override
    public @Nullable Details details(ServiceName service) throws IOException {
        ServiceSummary found = link.find(
                RegistryGrpc.getGetServiceMethod(),
                GetServiceRequest.newBuilder()
                        .setService(NativeEncoder.ref(service))
                        .build());
        return found == null
                ? null
                : new Details(
                        new ServiceSettings(
                                found.getProtectionThreshold(),
                                true,
                                found.getDeclaration().getMetadataMap(),
                                found.getDeclaration().getSelectorMap(),
                                Map.of(),
                                0),
                        instances(service).toList());
    }

    @Override
    public void configure(ServiceName service, ServiceSettings settings) throws IOException {
        SetServiceRequest.Builder request = SetServiceRequest.newBuilder()
                .setService(NativeEncoder.ref(service))
                .setProtectionThreshold(settings.protectionThreshold());
        Map<String, String> metadata = settings.declared();
        if (metadata != null) {
            request.getDeclarationBuilder().putAllMetadata(metadata).putAllSelector(settings.selector());
        } else {
            // The last rule was turned off, which leaves no declaration here.
            Details there = details(service);
            if (there != null
                    && !MetadataView.rulesIn(there.settings().declared()).isEmpty()) {
                request.setDeclaration(ServiceDeclaration.getDefaultInstance());
            }
        }
        link.call(OperatorGrpc.getSetServiceMethod(), request.build());
    }

    @Override
    public void configure(ServiceName service, String cluster, ClusterSettings settings) {
        throw RegistryException.precondition("the API of Roster has no settings of clusters");
    }

    @Override
    public void register(ServiceName service, Instance instance) throws IOException {
        link.call(
                RegistryGrpc.getRegisterInstanceMethod(),
                RegisterInstanceRequest.newBuilder()
                        .setService(NativeEncoder.ref(service))
                        .setInstance(NativeEncoder.instance(instance))
                        .build());
        onChange(service);
    }

    @Override
    public void deregister(ServiceName service, Instance instance) throws IOException {
        link.find(
                RegistryGrpc.getDeregisterInstanceMethod(),
                DeregisterInstanceRequest.newBuilder()
                        .setService(NativeEncoder.ref(service))
                        .setInstance(NativeEncoder.key(instance.key()))
                        .setEphemeral(!instance.isPersistent())
                        .build());
        onChange(service);
    }

    @Override
    public boolean renew(ServiceName service, InstanceKey key) throws IOException {
        return link.find(
                        RegistryGrpc.getHeartbeatMethod(),
                        HeartbeatRequest.newBuilder()
                                .setService(NativeEncoder.ref(service))
                                .setInstance(NativeEncoder.key(key))
                                .build())
                != null;
    }

    @Override
    public void write(ConfigKey key, String gray, @Nullable Version version, @Nullable Version replaced)
            throws IOException {
        configs.write(key, gray, version, replaced);
    }

    /** The overrides of ephemeral instances are synchronized only with Nacos. */
    @Override
    public void override(ServiceName service, Instance instance) {}

    @Override
    public void edit(ServiceName service, Instance shown, OverrideEdit edit) {
        throw RegistryException.precondition("overrides are not written to another Roster");
    }

    @Override
    public void redirect(Remote client, String server) {
        throw RegistryException.precondition("the source registry cannot redirect its clients");
    }

    @Override
    public ConfigReader configs() {
        return configs;
    }

    @Override
    public ClientReader clients() {
        return this;
    }

    @Override
    public OtherSite site() {
        return new RosterSite(link);
    }

    @Override
    public List<String> servers() throws IOException {
        List<String> members = link
                .call(OperatorGrpc.getListMembersMethod(), ListMembersRequest.getDefaultInstance())
                .getMembersList()
                .stream()
                .map(each -> Text.address(each.getHost(), each.getPort()))
                .toList();
        return members.isEmpty() ? List.of(link.server().toString()) : members;
    }

    @Override
    public List<Remote> all() throws IOException {
        List<Remote> all = new ArrayList<>();
        ListClientsRequest.Builder request =
                ListClientsRequest.newBuilder().setAllServers(true).setPageSize(1_000);
        for (int pages = 0; pages < MAX_CLIENT_PAGES; pages++) {
            ListClientsResponse page = link.call(OperatorGrpc.getListClientsMethod(), request.build());
            if (!page.getProblem().isEmpty()) {
                throw RegistryException.unavailable(page.getProblem());
            }
            for (ClientSummary each : page.getClientsList()) {
                // The id of an ephemeral lease is ip:port#true.
                int addressEnd = each.getClientId().indexOf("#true");
                if (each.getKind() == ClientKind.CLIENT_KIND_IP_PORT && addressEnd > 0 && each.getRegistrations() > 0) {
                    all.add(new Remote(
                            each.getClientId(),
                            each.getServer(),
                            each.getClientId().substring(0, addressEnd),
                            each.getProtocol(),
                            false));
                } else if (each.getKind() == ClientKind.CLIENT_KIND_CONNECTION
                        && !each.hasDisconnectedForMs()
                        && !each.getApp().equals(SourceLoad.APP)) {
                    all.add(new Remote(each.getClientId(), each.getServer(), null, each.getSdk(), false));
                }
            }
            if (page.getNextPageToken().isEmpty()) {
                return all;
            }
            request.setPageToken(page.getNextPageToken());
        }
        throw RegistryException.exhausted("the source has too many clients to count");
    }

    @Override
    public boolean needsLogin() {
        return !address.password().isEmpty();
    }

    @Override
    public List<String> notes() {
        return List.of("users and the settings of clusters are not copied, and its clients are not redirected");
    }

    @Override
    public void close() {
        link.close();
    }
}
