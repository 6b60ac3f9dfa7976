// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.proto.cluster.v1.ObserveInstancesRequest;
import io.roster.proto.cluster.v1.ObservedInstances;
import io.roster.server.admin.configs.ListenerObserver;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.Question;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.core.state.Registry;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Collects an {@link Observation} from all members, and answers their questions. It asks for the listeners first and
 * then for their instances, which may be registered with other members. Thread: any.
 */
public final class Observer {

    /** Each member asks once for each running rollout, and then waits for the answers. */
    private static final Purpose OBSERVATIONS = new Purpose("rollout-observations", "searches", 2, 1_000);

    /** Keeps the scans for one rollout to a few percent of a core. */
    private static final int SCANNED_PER_MS = 100;

    private final ConfigStore store;
    private final ListenerObserver listeners;
    private final Registry registry;
    private final Members members;
    private final Lane lane;
    private final Question<ObserveInstancesRequest, ObservedInstances> instances;

    public Observer(
            ConfigStore store, ListenerObserver listeners, Registry registry, Members members, Workers workers) {
        this.store = store;
        this.listeners = listeners;
        this.registry = registry;
        this.members = members;
        this.lane = workers.open(OBSERVATIONS);
        this.instances = new Question<>(
                members.others(),
                "ObserveInstances",
                Encoding.of(ObserveInstancesRequest.parser()),
                Encoding.of(ObservedInstances.parser()),
                new LocalEvidence(registry, lane)::instances);
    }

    /** Members that do not answer within a few seconds are named as silent. */
    public CompletableFuture<Observation> observe(ConfigKey key) {
        Executor share = lane.ofNamespace(key.namespace());
        return listeners
                .askAll(key)
                .thenApplyAsync(
                        found -> new ObservationBuilder(
                                store.configs(),
                                key,
                                found,
                                registry.clock().rising().nowMs()),
                        share)
                .thenCompose(builder -> addInstances(builder, share));
    }

    /** The least time between two observations of a configuration: each one may read every instance. */
    public long pauseMs() {
        return registry.stats().claims() / SCANNED_PER_MS;
    }

    Question<ObserveInstancesRequest, ObservedInstances> instances() {
        return instances;
    }

    private CompletableFuture<Observation> addInstances(ObservationBuilder builder, Executor share) {
        ObserveInstancesRequest request = builder.request();
        return instances
                .askOthers(request)
                .thenCombine(instances.askHere(request), Answers::withOwn)
                .thenApplyAsync(found -> builder.build(found, goneMembers()), share);
    }

    private Set<String> goneMembers() {
        return members.all().stream()
                .filter(member -> member.state() == MemberView.State.ENDED || member.countsAsLost())
                .map(MemberView::name)
                .collect(Collectors.toSet());
    }
}
