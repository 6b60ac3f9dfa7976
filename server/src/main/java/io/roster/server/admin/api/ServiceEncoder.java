// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import io.roster.proto.v1.Claim;
import io.roster.proto.v1.InstanceOverride;
import io.roster.proto.v1.OverrideValues;
import io.roster.server.client.RemoteClient;
import io.roster.server.core.model.Health;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.core.state.ClaimView;
import io.roster.server.storage.raft.DurableDrains;
import java.util.Optional;

/** Converts registrations and overrides to messages. Stateless; thread: any. */
public final class ServiceEncoder {

    private ServiceEncoder() {}

    /** A registration, with its share in the list of its service. */
    public static Claim claim(ClaimView claim, ServiceSnapshot listed) {
        Instance registered = claim.registration().instance();

        Claim.Builder message = Claim.newBuilder()
                .setInstance(NativeEncoder.instance(registered))
                .setRegisteredHealthy(registered.isHealthy())
                .setClientId(claim.registration().client().id())
                .setNewest(claim.isNewest())
                .setHeartbeatTimedOut(claim.isTimedOut())
                .setCheckFails(claim.isFailing())
                .setHeld(claim.isHeld())
                .setHiddenByVip(claim.isHiddenByVip())
                .setSlowStartPercent(claim.isNewest() ? TrafficRules.startingPercent(listed.find(registered.key())) : 0)
                .setRestored(claim.registration().isAwaitingReturn())
                .setStamp(claim.registration().stamp());
        if (claim.registration().client() instanceof RemoteClient remote) {
            message.setMember(remote.home().member());
        }
        Optional.ofNullable(claim.silenceMs()).ifPresent(message::setSinceHeartbeatMs);
        if (claim.override() != null || !claim.drains().isEmpty()) {
            message.setOverride(override(new DurableDrains.Entry(
                    claim.registration().service(),
                    claim.registration().instance().key(),
                    claim.override(),
                    claim.drains())));
        }
        message.getInstanceBuilder().setHealthy(claim.health().isHealthy());
        return message.setHealth(health(claim.health())).build();
    }

    private static Claim.Health health(Health health) {
        return switch (health) {
            case HEALTHY -> Claim.Health.HEALTH_HEALTHY;
            case HEARTBEATS_MISSING -> Claim.Health.HEALTH_HEARTBEATS_MISSING;
            case CHECK_FAILS -> Claim.Health.HEALTH_CHECK_FAILS;
            case REGISTERED_UNHEALTHY -> Claim.Health.HEALTH_REGISTERED_UNHEALTHY;
        };
    }

    /** An override with the effect of the drains. */
    public static InstanceOverride override(DurableDrains.Entry view) {
        var shown = view.shown();
        InstanceOverride.Builder message = InstanceOverride.newBuilder()
                .setService(NativeEncoder.ref(view.service()))
                .setInstance(NativeEncoder.key(view.key()));
        Optional.ofNullable(shown.enabled()).ifPresent(message::setEnabled);
        Optional.ofNullable(shown.weight()).ifPresent(message::setWeight);
        Optional.ofNullable(shown.metadata()).ifPresent(message::putAllMetadata);
        view.drains().stream()
                .map(drain -> drain.selector().toString())
                .distinct()
                .forEach(message::addDrains);
        if (!view.drains().isEmpty()) {
            OverrideValues.Builder values = message.getWithoutDrainsBuilder();
            Optional.ofNullable(view.override()).ifPresent(own -> {
                Optional.ofNullable(own.enabled()).ifPresent(values::setEnabled);
                Optional.ofNullable(own.weight()).ifPresent(values::setWeight);
                Optional.ofNullable(own.metadata()).ifPresent(values::putAllMetadata);
            });
        }
        return message.build();
    }
}
