// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.proto.v1.Claim;
import io.roster.proto.v1.InstanceCheck;
import io.roster.server.admin.api.ServiceEncoder;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.Zones;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Collects the states of instances. The user is authorized already. Thread: any; no method blocks. */
public final class InstanceStates {

    /** Each task goes through the instances of a service. */
    private static final Purpose STATES = Purpose.operatorCalls("states");

    private final Registry registry;
    private final CheckResults results;
    private final boolean isStandalone;
    private final Predicate<Instance> isOfSilentSite;
    private final Lane lane;

    public InstanceStates(
            Registry registry,
            CheckResults results,
            Predicate<Instance> isOfSilentSite,
            OtherServers others,
            Workers workers) {
        this.registry = registry;
        this.results = results;
        this.isOfSilentSite = isOfSilentSite;
        this.isStandalone = others.equals(OtherServers.NONE);
        this.lane = workers.open(STATES);
    }

    /** The registrations of a service with their states and zones. */
    public CompletableFuture<List<Claim>> encode(ServiceName service, List<ClaimView> claims) {
        // The console asks every second, so other members are asked only for the cause of a failure.
        CompletableFuture<List<InstanceCheck>> checked = claims.stream().anyMatch(ClaimView::isFailing)
                ? results.of(service)
                : CompletableFuture.completedFuture(List.of());
        return checked.thenCompose(checks -> of(service, checks))
                .thenApplyAsync(
                        states -> {
                            ServiceSnapshot listed = registry.snapshot(service);
                            Zones zones = registry.traffic().zones();
                            return claims.stream()
                                    .map(claim -> ServiceEncoder.claim(claim, listed).toBuilder()
                                            .addAllStates(states.otherThanHealthy(claim))
                                            .setZone(zones.of(claim.effective()))
                                            .build())
                                    .toList();
                        },
                        lane);
    }

    CompletableFuture<StateTexts> of(ServiceName service, List<InstanceCheck> checks) {
        return registry.histories()
                .past(service, registry.traffic().zones())
                .thenApplyAsync(
                        past -> new StateTexts(
                                checks,
                                registry.snapshot(service),
                                new StateStarts(
                                        past, isStandalone, registry.histories().wallClockMs()),
                                isOfSilentSite,
                                registry.nowMs()),
                        lane);
    }
}
