// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import com.google.common.base.Suppliers;
import io.grpc.ServiceDescriptor;
import io.roster.proto.v1.DependenciesGrpc;
import io.roster.proto.v1.DiagnosisGrpc;
import io.roster.proto.v1.DrainsGrpc;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.server.admin.access.AccessCalls;
import io.roster.server.admin.access.AuditCalls;
import io.roster.server.admin.access.RecentUsers;
import io.roster.server.admin.api.Feature;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.backup.Backups;
import io.roster.server.admin.clients.ClientCalls;
import io.roster.server.admin.clients.ClientRejections;
import io.roster.server.admin.console.Console;
import io.roster.server.admin.diagnosis.AddressProblems;
import io.roster.server.admin.diagnosis.Callers;
import io.roster.server.admin.diagnosis.CheckResults;
import io.roster.server.admin.diagnosis.DiagnosisCalls;
import io.roster.server.admin.diagnosis.ExplainRoute;
import io.roster.server.admin.diagnosis.Explanations;
import io.roster.server.admin.diagnosis.FailedCalls;
import io.roster.server.admin.diagnosis.HealthCalls;
import io.roster.server.admin.diagnosis.HistoryCalls;
import io.roster.server.admin.diagnosis.InstancePageCall;
import io.roster.server.admin.diagnosis.InstanceStates;
import io.roster.server.admin.drain.DrainCalls;
import io.roster.server.admin.drain.PropagationCalls;
import io.roster.server.admin.graph.DependencyCalls;
import io.roster.server.admin.graph.LocalEdges;
import io.roster.server.admin.metrics.ConfigMetrics;
import io.roster.server.admin.metrics.Metrics;
import io.roster.server.admin.metrics.MetricsRoutes;
import io.roster.server.admin.metrics.RegistryMetrics;
import io.roster.server.admin.metrics.ScrapeTargets;
import io.roster.server.admin.metrics.ServerMetrics;
import io.roster.server.admin.namespaces.NamespaceCalls;
import io.roster.server.admin.overview.ChangeProblems;
import io.roster.server.admin.overview.OverviewCalls;
import io.roster.server.admin.overview.Problems;
import io.roster.server.admin.overview.Timeline;
import io.roster.server.admin.server.MembershipCalls;
import io.roster.server.admin.server.ProblemReports;
import io.roster.server.admin.server.RejectedConfigs;
import io.roster.server.admin.server.ServerCalls;
import io.roster.server.admin.services.EvictionCalls;
import io.roster.server.admin.services.ServiceCalls;
import io.roster.server.client.PrincipalUsages;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.health.probe.AddressDoctor;
import io.roster.server.node.RegistryNode;
import io.roster.server.outcome.Problem;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Permission;
import io.roster.server.security.tls.CertificateLifetime;
import io.roster.server.storage.raft.DurableStore;
import io.roster.server.text.Sentence;
import io.roster.server.transport.grpc.ProtectedService;
import io.roster.server.transport.http.Router;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Workers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Composes the features for operators from the parts of a server. Each feature is built once. Used by one thread. */
public final class OperatorFeatures {

    private final RegistryNode node;
    private final SharedParts parts;
    private final Registry registry;
    private final Fanouts fanouts;
    private final PrincipalUsages usages;
    private final AccessControl access;
    private final Members members;
    private final OtherServers others;
    private final NativeDecoder decoder;
    private final Workers workers;
    private final Supplier<List<Problem>> problems;
    private final Supplier<List<CertificateLifetime>> certificates;
    private final Predicate<Instance> isOfSilentSite;
    private final CheckResults results;
    private final InstanceStates states;
    private final Lane overviewLane;
    private final Problems overviewProblems;
    private final ClientRejections rejections;
    private final ChangeProblems changeProblems;
    private final Supplier<Metrics> metrics = Suppliers.memoize(this::newMetrics);

    private record Calls(List<ProtectedService> definitions, ExplainRoute explain) implements Feature {

        @Override
        public void addRoutes(Router router) {
            explain.addTo(router);
        }
    }

    /** @param problems what fails in the background */
    public OperatorFeatures(
            RegistryNode node,
            SharedParts parts,
            Supplier<List<Problem>> problems,
            Supplier<List<CertificateLifetime>> certificates,
            Predicate<Instance> isOfSilentSite) {
        this.node = node;
        this.parts = parts;
        this.registry = node.registry();
        this.fanouts = node.fanouts();
        this.usages = node.clients().usages();
        this.access = parts.access;
        this.members = parts.members;
        this.others = members.others();
        this.decoder = parts.decoder;
        this.workers = parts.workers;
        this.problems = problems;
        this.certificates = certificates;
        this.isOfSilentSite = isOfSilentSite;
        this.results = new CheckResults(node.activeChecks(), decoder, others);
        this.states = new InstanceStates(registry, results, isOfSilentSite, others, workers);
        this.overviewLane = workers.open(OverviewCalls.PURPOSE);
        this.rejections = new ClientRejections(access, others);
        this.changeProblems = new ChangeProblems(parts.configs.outdatedClients, parts.configs.rollbacks, access);
        this.overviewProblems = new Problems(
                access,
                registry,
                fanouts,
                parts.configs.store,
                parts.configClients,
                rejections,
                changeProblems,
                others,
                overviewLane);
    }

    /**
     * The services Operator, Drains and Diagnosis.
     *
     * @param dns says by which DNS name a service is found; empty if DNS is off
     * @param eureka says why Eureka's clients do not get a service; empty if there is nothing to say
     * @param isMigrating whether a running migration includes a namespace
     */
    public Feature calls(
            Function<ServiceName, Sentence> dns,
            Function<ServiceName, CompletableFuture<Sentence>> eureka,
            Predicate<String> isMigrating) {
        var callers = new Callers(registry, fanouts, decoder, others, workers);
        var propagation = new PropagationCalls(access, registry, decoder, members, node.propagation());
        var drains = new DrainCalls(
                access, registry, decoder, parts.drains, isMigrating, isOfSilentSite, propagation, callers, workers);
        var addresses = new AddressProblems(registry, node.activeChecks().doctor(), others);
        var explanations = new Explanations(
                registry, access, fanouts, results, states, addresses, rejections, dns, eureka, workers);
        var health = new HealthCalls(access, decoder, parts.health, explanations, results);
        return new Calls(
                List.of(operatorService(health, propagation, drains), drainsService(drains), diagnosisService(callers)),
                new ExplainRoute(access, usages, decoder, explanations));
    }

    /** The metrics are created when they are needed, because their classes take a while to load. Thread: any. */
    public Supplier<Metrics> metrics() {
        return metrics;
    }

    /** The routes for Prometheus. */
    public Feature metricsRoutes() {
        return new MetricsRoutes(usages, registry.limits(), new ScrapeTargets(registry, access), metrics);
    }

    Feature dependencies(Predicate<String> isMigrating) {
        return new DependencyCalls(
                methods(DependenciesGrpc.getServiceDescriptor()),
                access,
                registry,
                decoder,
                isMigrating,
                service -> new LocalEdges(registry, fanouts, node.clients(), node.startupGrace(), service),
                others,
                workers);
    }

    Feature overview() {
        UnaryMethods methods = methods(OverviewGrpc.getServiceDescriptor());
        parts.configs.usageCalls.forEach(each -> each.accept(methods));
        new InstancePageCall(registry, access, states, isOfSilentSite, decoder, workers.open(InstancePageCall.PURPOSE))
                .addTo(methods);
        return new OverviewCalls(
                methods,
                access,
                registry,
                node.clients(),
                members,
                overviewProblems,
                new Timeline(
                        access,
                        registry,
                        members,
                        parts.configs.store,
                        parts.configs.serviceListeners,
                        decoder,
                        overviewLane),
                overviewLane);
    }

    Feature backups(@Nullable DurableStore durable) {
        return new Backups(access, usages, members.readIndex(), durable, workers);
    }

    Feature console(String nacosPath, boolean isBelowNacosPath) {
        return new Console(
                access,
                registry,
                members,
                parts.server,
                nacosPath,
                isBelowNacosPath,
                fanouts.all().get(0).loop());
    }

    private ProtectedService operatorService(HealthCalls health, PropagationCalls propagation, DrainCalls drains) {
        var rejected = new RejectedConfigs(overviewProblems, parts.configClients);
        var reports = new ProblemReports(problems, members, fanouts, rejected, rejections, changeProblems, workers);
        UnaryMethods methods = methods(OperatorGrpc.getServiceDescriptor());
        new ServerCalls(access, registry, node.startupGrace(), others, parts.control, reports).addTo(methods);
        new MembershipCalls(access, members, parts.durableLog).addTo(methods);
        new ServiceCalls(registry, parts.commands, parts.drains, decoder, parts.services, states).addTo(methods);
        new EvictionCalls(access, registry, parts.commands, decoder, others).addTo(methods);
        health.addTo(methods);
        new ClientCalls(
                        access,
                        registry,
                        node.clients(),
                        fanouts,
                        others,
                        parts.clients,
                        parts.discoveryClients,
                        workers)
                .addTo(methods);
        new NamespaceCalls(access, decoder, parts.namespaces).addTo(methods);
        propagation.addTo(methods);
        methods.later(OperatorGrpc.getDrainMethod(), drains::drainOne);
        new HistoryCalls(access, registry, decoder).addTo(methods);
        AccessCalls.addTo(methods, parts.accounts, new RecentUsers(access, others, workers));
        new AuditCalls(access, members, workers).addTo(methods);
        return forOperators(methods);
    }

    private ProtectedService drainsService(DrainCalls drains) {
        UnaryMethods methods = methods(DrainsGrpc.getServiceDescriptor());
        drains.addTo(methods);
        return forOperators(methods);
    }

    private ProtectedService diagnosisService(Callers callers) {
        AddressDoctor doctor = node.activeChecks().doctor();
        var failed = new FailedCalls(registry, fanouts, decoder, doctor, access.audit(), others, workers);
        UnaryMethods methods = methods(DiagnosisGrpc.getServiceDescriptor());
        new DiagnosisCalls(access, decoder, node.clients(), others, failed, callers, doctor, workers).addTo(methods);
        return forOperators(methods);
    }

    private Metrics newMetrics() {
        return new Metrics(
                parts.control,
                new RegistryMetrics(
                        registry,
                        fanouts,
                        parts.queries,
                        node.pauses(),
                        node.activeChecks().doctor()),
                new ServerMetrics(
                        parts.server.identity(),
                        members,
                        parts.durableLog,
                        problems,
                        certificates,
                        access,
                        fanouts,
                        workers),
                new ConfigMetrics(parts.configs::stats, parts.configs.rollouts, parts.configs.rollbacks));
    }

    private UnaryMethods methods(ServiceDescriptor service) {
        return new UnaryMethods(access, usages, members.readIndex(), service);
    }

    private static ProtectedService forOperators(UnaryMethods methods) {
        return new ProtectedService(methods.service().build(), Permission.OPERATE_ANY);
    }
}
