// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import io.roster.proto.storage.v1.StoredEureka;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.EurekaMetadata;
import io.roster.server.core.model.EurekaState;
import io.roster.server.core.model.EurekaStatus;
import io.roster.server.core.model.Instance;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts the {@link EurekaFields} of ephemeral instances for the saved state and for replication. Stateless. */
public final class EurekaMapper {

    private EurekaMapper() {}

    /** Null for an instance that no server would take for one of Eureka. */
    public static @Nullable StoredEureka stored(Instance instance) {
        EurekaFields fields = instance.eureka();
        if (fields == null) {
            return EurekaMetadata.isIn(instance) ? StoredEureka.getDefaultInstance() : null;
        }
        EurekaState state = fields.state();
        return StoredEureka.newBuilder()
                .setApp(fields.app())
                .setId(fields.id())
                .setHostName(fields.hostName())
                .setPort(fields.port().number())
                .setPortEnabled(fields.port().isEnabled())
                .setSecurePort(fields.securePort().number())
                .setSecurePortEnabled(fields.securePort().isEnabled())
                .setRenewalS(fields.lease().renewalS())
                .setDurationS(fields.lease().durationS())
                .setDataCenter(fields.dataCenter().name())
                .putAllDataCenterMetadata(fields.dataCenter().metadata())
                .putAllStrings(fields.strings())
                .addAllAddedKeys(fields.addedKeys())
                .addAllServices(fields.services().names())
                .setApplicationService(fields.services().applicationOnly())
                .setStatus(state.status().name())
                .setReportedStatus(state.reported().name())
                .setOverriddenStatus(Objects.toString(state.override(), ""))
                .setChangedAtMs(state.changedAtMs())
                .setNeedsRegistration(state.needsRegistration())
                .build();
    }

    /**
     * An instance with its fields.
     *
     * @param stored null if there was no such message, as in a saved state of version 4
     */
    public static Instance restored(Instance instance, @Nullable StoredEureka stored) {
        if (stored == null) {
            return EurekaMetadata.read(instance);
        }
        return stored.getId().isEmpty() ? instance : instance.withEureka(fields(stored));
    }

    private static EurekaFields fields(StoredEureka stored) {
        return new EurekaFields(
                stored.getApp(),
                stored.getId(),
                stored.getHostName(),
                new EurekaFields.Port(stored.getPort(), stored.getPortEnabled()),
                new EurekaFields.Port(stored.getSecurePort(), stored.getSecurePortEnabled()),
                new EurekaFields.LeaseInfo(stored.getRenewalS(), stored.getDurationS()),
                new EurekaFields.DataCenter(stored.getDataCenter(), stored.getDataCenterMetadataMap()),
                stored.getStringsMap(),
                Set.copyOf(stored.getAddedKeysList()),
                new EurekaFields.Services(stored.getServicesList(), stored.getApplicationService()),
                new EurekaState(
                        EurekaStatus.of(stored.getStatus()),
                        EurekaStatus.of(stored.getReportedStatus()),
                        stored.getOverriddenStatus().isEmpty() ? null : EurekaStatus.of(stored.getOverriddenStatus()),
                        stored.getChangedAtMs(),
                        stored.getNeedsRegistration()));
    }
}
