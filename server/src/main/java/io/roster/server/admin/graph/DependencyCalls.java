// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.graph;

import com.google.common.collect.Iterables;
import io.roster.proto.v1.DependenciesGrpc;
import io.roster.proto.v1.DependencyConsumer;
import io.roster.proto.v1.DependencyNode;
import io.roster.proto.v1.DrainTargets;
import io.roster.proto.v1.GetDependenciesRequest;
import io.roster.proto.v1.GetDependenciesResponse;
import io.roster.server.admin.api.Feature;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.state.Registry;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Permission;
import io.roster.server.security.principal.Role;
import io.roster.server.text.Host;
import io.roster.server.transport.grpc.ProtectedService;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** The Dependencies service. It merges the edges of all members, and keeps those that the user may read. Thread: any. */
public final class DependencyCalls implements Feature {

    /** Keeps a response with usual names below a megabyte. */
    private static final int MAX_NEIGHBOURS = 2_500;

    private static final int MAX_TARGETS = 1_000;

    /** Any reader may call, so scans run one at a time. They wait for no member. */
    private static final Purpose SCANS = new Purpose("dependency-graph", "calls of operators", 1, 100);

    private final UnaryMethods methods;
    private final AccessControl access;
    private final Registry registry;
    private final NativeDecoder decoder;

    /** Whether a namespace also has consumers in another registry. Does not block. */
    private final Predicate<String> isMigrating;

    private final Lane lane;
    private final Question<GetDependenciesRequest, GetDependenciesResponse> edges;

    public DependencyCalls(
            UnaryMethods methods,
            AccessControl access,
            Registry registry,
            NativeDecoder decoder,
            Predicate<String> isMigrating,
            Function<ServiceName, LocalEdges> localEdges,
            OtherServers others,
            Workers workers) {
        this.methods = methods;
        this.access = access;
        this.registry = registry;
        this.decoder = decoder;
        this.isMigrating = isMigrating;
        this.lane = workers.open(SCANS);
        this.edges = Question.of(
                others,
                DependenciesGrpc.getGetDependenciesMethod(),
                request -> lane.submit(() ->
                        localEdges.apply(decoder.service(request.getService())).collect()));
    }

    @Override
    public List<ProtectedService> definitions() {

        methods.later(DependenciesGrpc.getGetDependenciesMethod(), (request, caller) -> {
            ServiceName service = decoder.service(request.getService());
            access.authorize(caller, Role.READ, service, "GetDependencies");
            return edges.askAll(GetDependenciesRequest.newBuilder()
                            .setService(NativeEncoder.ref(service))
                            .build())
                    .thenApplyAsync(answers -> merge(service, answers, caller), lane.of(caller.budgetName()));
        });
        return List.of(new ProtectedService(methods.service().build(), Permission.READ_ANY));
    }

    private GetDependenciesResponse merge(
            ServiceName service, Answers<GetDependenciesResponse> answers, Caller caller) {
        GetDependenciesResponse.Builder all = GetDependenciesResponse.newBuilder();
        answers.values().forEach(all::mergeFrom);
        Predicate<ServiceName> readable = access.readable(caller);
        Predicate<ServiceName> operable = access.permitted(caller, Role.OPERATE);
        ServiceName source = registry.inheritance().source(service);
        if (!readable.test(source)) {
            all.clearDependencies().clearAmbiguous();
        }
        // Spring Cloud applications subscribe to their own service.
        List<DependencyNode> subscribers = nodes(all.getSubscribersList(), readable.and(each -> !each.equals(service)));
        List<DependencyNode> dependencies = nodes(all.getDependenciesList(), readable);
        List<DependencyConsumer> consumers = all.getConsumersList().stream()
                .filter(each -> operable.test(service.in(each.getNamespace())))
                .distinct()
                .sorted(Comparator.comparing(DependencyConsumer::getHost)
                        .thenComparing(DependencyConsumer::getApp)
                        .thenComparing(DependencyConsumer::getNamespace))
                .toList();
        int longest = Math.max(consumers.size(), Math.max(subscribers.size(), dependencies.size()));
        GetDependenciesResponse.Builder response = GetDependenciesResponse.newBuilder()
                .setNode(node(service))
                .addAllSubscribers(Iterables.limit(subscribers, MAX_NEIGHBOURS))
                .addAllConsumers(Iterables.limit(consumers, MAX_NEIGHBOURS))
                .addAllDependencies(Iterables.limit(dependencies, MAX_NEIGHBOURS))
                .setTruncated(all.getTruncated() || longest > MAX_NEIGHBOURS)
                .setAmbiguous(all.getAmbiguous())
                .addAllSilentMembers(Iterables.concat(answers.failed(), answers.disconnected()))
                .setStarting(all.getStarting())
                .setMigrating(isMigrating.test(service.namespace()));
        if (operable.test(source)) {
            response.setDrainTargets(drainTargets(registry.facts(source).join()));
        }
        return response.build();
    }

    /** One node for each service, the least healthy first. An edge is inferred only if no subscriber proves it. */
    private List<DependencyNode> nodes(List<DependencyNode> found, Predicate<ServiceName> shown) {
        Map<ServiceName, Boolean> byAddress = new TreeMap<>();
        found.forEach(each -> byAddress.merge(
                new ServiceName(
                        each.getService().getNamespace(),
                        each.getService().getGroup(),
                        each.getService().getName()),
                each.getByAddress(),
                Boolean::logicalAnd));
        return byAddress.entrySet().stream()
                .filter(each -> shown.test(each.getKey()))
                .map(each -> node(each.getKey()).setByAddress(each.getValue()).build())
                .sorted(Comparator.comparingDouble(each -> (each.getHealthyInstances() - each.getZeroWeightInstances())
                        / Math.max(1.0, each.getInstances())))
                .toList();
    }

    private DependencyNode.Builder node(ServiceName service) {
        ServiceSnapshot list = registry.snapshot(service);
        ServiceSnapshot origin = list.origin();
        return DependencyNode.newBuilder()
                .setService(NativeEncoder.ref(service))
                .setInstances(list.all().total())
                .setHealthyInstances(list.all().healthy())
                .setZeroWeightInstances(list.all().countZeroWeight())
                .setInheritedFrom(origin == null ? "" : origin.service().namespace())
                .setMissing(!registry.inheritance().exists(service));
    }

    private static DrainTargets drainTargets(ServiceFacts facts) {
        return DrainTargets.newBuilder()
                .setNamespace(facts.service().namespace())
                .addAllApps(values(facts, InstanceFacts::application))
                .addAllZones(values(facts, facts::zoneOf))
                .addAllIps(values(facts, each -> Host.canonical(each.key().ip())))
                .build();
    }

    private static List<String> values(ServiceFacts facts, Function<InstanceFacts, String> value) {
        return facts.instances().stream()
                .map(value)
                .filter(each -> !each.isEmpty())
                .distinct()
                .sorted()
                .limit(MAX_TARGETS)
                .toList();
    }
}
