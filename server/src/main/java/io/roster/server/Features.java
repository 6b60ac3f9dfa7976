// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import com.google.common.collect.Streams;
import io.grpc.ServerTransportFilter;
import io.roster.proto.v1.MoveGrpc;
import io.roster.server.admin.api.Feature;
import io.roster.server.admin.api.ServerIdentity;
import io.roster.server.admin.api.ServerInfo;
import io.roster.server.admin.api.ServerState;
import io.roster.server.admin.api.ServerVersion;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.metrics.Metrics;
import io.roster.server.admin.secrets.SecretKeyFile;
import io.roster.server.admin.server.HealthRoutes;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.Migration;
import io.roster.server.node.RegistryNode;
import io.roster.server.outcome.Problem;
import io.roster.server.protocol.Protocol;
import io.roster.server.protocol.eureka.EurekaProtocol;
import io.roster.server.protocol.nacos.NacosProtocol;
import io.roster.server.protocol.nacos.grpc.NacosServices;
import io.roster.server.protocol.nacos.http.NacosHttpApi;
import io.roster.server.protocol.nacos.model.InstanceKinds;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.protocol.roster.http.HttpCalls;
import io.roster.server.security.tls.CertificateLifetime;
import io.roster.server.security.tls.ServerTls;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import io.roster.server.text.Sentence;
import io.roster.server.transport.grpc.GrpcServices;
import io.roster.server.transport.grpc.ProtectedService;
import io.roster.server.transport.http.Router;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The features of a server. Each enters through one line of the constructor. Thread: any. */
final class Features {

    private final ServerBase base;
    private final boolean acceptsImplicitSubscriptions;
    private final ServerConfig config;
    private final ServerData data;
    private final SharedParts parts;

    /** Null if DNS is off. */
    private final @Nullable DnsPort dns;

    private final ServerGroup group;
    private final HealthRoutes health;
    private final Migration migration;
    private final @Nullable EurekaProtocol eureka;
    private final List<Feature> all = new ArrayList<>();
    private final List<ProtectedService> services = new ArrayList<>();

    /** @param mainPort the number of the main port; it is asked only when the port is bound */
    Features(
            ServerBase base,
            ServerGroup group,
            ServerData data,
            PortConfigs ports,
            Supplier<ServerState> state,
            IntSupplier mainPort,
            boolean acceptsImplicitSubscriptions)
            throws IOException {
        this.acceptsImplicitSubscriptions = acceptsImplicitSubscriptions;
        this.base = base;
        this.config = base.config();
        this.data = data;
        this.group = group;
        CommandExecutor commands = group.confirming(data.commands()::write);
        SecretKeyFile keys = base.secretKeys();
        ServerInfo server = new ServerInfo(
                new ServerIdentity(UUID.randomUUID().toString(), ServerVersion.text()),
                ports.resources().shownIn(config.shown()));
        this.parts = new SharedParts(
                base.node(),
                base.configClients(),
                base.queries(),
                base.access(),
                group.members(),
                base.workers(),
                commands,
                data.commands()::writeFor,
                data.commands().drains(),
                data.namespaces(),
                group.confirming(data.configs()),
                keys == null ? SecretKeys.NONE : keys.keys(),
                server,
                state,
                base::logView,
                ports.clients());
        base.resources().add(parts.configs.rolloutChecks);
        if (keys != null) {
            keys.watch(parts.configs.delivery, base.files(), base.access());
        }
        this.dns = DnsPort.of(config, base.node(), base.queries(), base.access());
        this.health = new HealthRoutes(
                state,
                base::logView,
                group.members(),
                this::problems,
                base.access().isOn());
        this.migration = migration(commands, mainPort);
        this.eureka = config.eurekaNamespace().isEmpty() ? null : eureka();
        OperatorFeatures operator =
                new OperatorFeatures(base.node(), parts, this::problems, this::certificates, migration::isOfSilentSite);

        add(health);
        add(operator.calls(this::dnsName, this::whyNotInEureka, migration::movesClientsOf));
        add(operator.metricsRoutes());
        add(operator.dependencies(migration::covers));
        add(operator.overview());
        add(parts.configs.secretCalls);
        add(operator.backups(data.durable()));
        add(migration);
        addIf(
                config.isOn(Setting.CONSOLE),
                () -> operator.console(config.contextPath(), config.isOn(Setting.API_BELOW_CONTEXT_PATH)));
        // Before the native protocol, which waits while its clients leave.
        addIf(config.isOn(Setting.NACOS), () -> nacos(operator.metrics()));
        if (eureka != null) {
            add(eureka);
        }
        add(nativeProtocol());
        add(XdsFeature.of(base.node(), parts));

        all.forEach(feature -> services.addAll(feature.definitions()));
    }

    SharedParts parts() {
        return parts;
    }

    @Nullable
    DnsPort dns() {
        return dns;
    }

    /** The current failures of background work, for operators. */
    List<Problem> problems() {
        Instant now = Instant.ofEpochMilli(base.node().registry().histories().wallClockMs());
        return Problem.traced(Streams.concat(
                        data.problems().stream(),
                        parts.configs.delivery.problems(),
                        parts.members.problems(),
                        parts.budgets.problems(),
                        migration.problems(),
                        base.node().registry().clock().problems(),
                        base.files().problems(),
                        certificates().stream().flatMap(each -> each.problems(now)),
                        base.access().problems())
                .toList());
    }

    private List<CertificateLifetime> certificates() {
        ServerTls tls = base.tls();
        return Stream.concat(tls == null ? Stream.empty() : tls.lifetimes().stream(), group.certificates().stream())
                .distinct()
                .toList();
    }

    void forEach(Consumer<Feature> action) {
        all.forEach(action);
    }

    List<Protocol> protocols() {
        return all.stream()
                .filter(Protocol.class::isInstance)
                .map(Protocol.class::cast)
                .toList();
    }

    /**
     * What the gRPC port serves.
     *
     * @param isServing see {@link GrpcServices}
     * @param isClosed see {@link ReadinessGate}
     */
    GrpcServices onGrpcPort(BooleanSupplier isServing, BooleanSupplier isClosed) {
        List<ServerTransportFilter> filters = protocols().stream()
                .flatMap(each -> each.connectionFilters().stream())
                .toList();
        return new GrpcServices(
                services,
                filters,
                isServing,
                new ReadinessGate(isClosed, () -> health.notYet().text()));
    }

    /** What the main port serves while the {@link ReadinessGate} is closed. */
    Router whileClosed() {
        Router router = onMainPort().only(ReadinessGate::lets, health::notYet);
        all.forEach(each -> each.addHealthRoutes(router));
        return router;
    }

    /** What the main port serves. */
    Router onMainPort() {
        Router router = new Router();
        all.forEach(each -> each.addHealthRoutes(router));
        all.forEach(each -> each.addRoutes(router));
        HttpCalls.addTo(router, services.stream().filter(Features::isNative).toList());
        return router;
    }

    private static boolean isNative(ProtectedService service) {
        return service.definition().getServiceDescriptor().getName().startsWith("roster.v1.");
    }

    private void add(Feature feature) {
        all.add(base.resources().add(feature));
    }

    private void addIf(boolean isOn, Supplier<Feature> feature) {
        if (isOn) {
            add(feature.get());
        }
    }

    private Sentence dnsName(ServiceName service) {
        return dns == null ? Sentence.EMPTY : dns.server().describe(service);
    }

    private Migration migration(CommandExecutor commands, IntSupplier mainPort) {
        return new Migration(
                new UnaryMethods(
                        base.access(),
                        base.node().clients().usages(),
                        parts.members.readIndex(),
                        MoveGrpc.getServiceDescriptor()),
                base.node().registry(),
                commands,
                data.commands().drains(),
                base.node().activeChecks(),
                base.node().clients(),
                base.node().fanouts(),
                parts.configs.listeningClients,
                parts.configs.store,
                parts.configs.secretChecks,
                data.namespaces(),
                data.journal(),
                base.access(),
                parts.members,
                base.workers(),
                (id, server) -> protocols().forEach(each -> each.redirect(id, server)),
                config.isDurable() ? config.dataDirectory() : null,
                () -> new InetSocketAddress(config.bind(), mainPort.getAsInt()));
    }

    private Feature nacos(Supplier<Metrics> metrics) {
        InstanceKinds kinds = new InstanceKinds(base.node().registry(), config.isNacosSingleKind(), config.isDurable());
        NacosFeature nacos = new NacosFeature(base.node(), parts, kinds);
        NacosServices grpc = nacos.grpc(config.count(Setting.MAX_MESSAGE_BYTES));
        NacosHttpApi http = nacos.http(
                metrics,
                new Switches(
                        base.node().healthChecks(), config.limits().heartbeats().intervalMs()),
                grpc::move,
                config.contextPath(),
                new InetSocketAddress(config.bind(), 0),
                config.count(Setting.MAX_UDP_SUBSCRIBERS));
        return new NacosProtocol(grpc, http);
    }

    private CompletableFuture<Sentence> whyNotInEureka(ServiceName service) {
        return eureka == null ? CompletableFuture.completedFuture(Sentence.EMPTY) : eureka.whyLeftOut(service);
    }

    private EurekaProtocol eureka() {
        RegistryNode node = base.node();
        return new EurekaProtocol(
                config.eurekaNamespace(),
                parts.commands,
                node.clients(),
                node.startupGrace(),
                parts.members.readIndex(),
                node.propagation(),
                parts.deregistrations,
                parts.queries,
                parts.workers);
    }

    private Feature nativeProtocol() {
        return NativeFeature.of(
                base.node(),
                parts,
                config.millis(Setting.MAX_GRACE_PERIOD),
                config.count(Setting.MAX_MESSAGE_BYTES),
                acceptsImplicitSubscriptions,
                migration::isOfSilentSite);
    }
}
