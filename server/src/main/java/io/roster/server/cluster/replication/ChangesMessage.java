// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.ClaimChanges;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.ServiceClaims;
import io.roster.server.core.command.Tombstone;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.storage.format.StoredMapper;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Builds a message with the present registrations of some instances. Confined to the loop of the shard. */
final class ChangesMessage {

    /** Instances in one message: less than about 100 KB, unless their metadata is long. */
    private static final int MAX_INSTANCES = 500;

    /** The estimated memory of the registrations in one message. It ends a message of instances with long metadata. */
    static final long MAX_BYTES = 2 << 20;

    private final RegistryShard shard;
    private final ClaimChanges.Builder changes = ClaimChanges.newBuilder();
    private int instances;
    private long bytes;

    ChangesMessage(RegistryShard shard) {
        this.shard = shard;
    }

    /** The messages for changes in several services. */
    static List<FeedMessage> all(RegistryShard shard, Map<ServiceName, Set<InstanceKey>> changed) {
        List<FeedMessage> messages = new ArrayList<>(1);
        ChangesMessage message = new ChangesMessage(shard);
        for (Map.Entry<ServiceName, Set<InstanceKey>> service : changed.entrySet()) {
            Iterator<InstanceKey> keys = service.getValue().iterator();
            while (keys.hasNext()) {
                message.add(service.getKey(), keys, false);
                if (message.isFull()) {
                    messages.add(message.build());
                    message = new ChangesMessage(shard);
                }
            }
        }
        if (!message.isEmpty()) {
            messages.add(message.build());
        }
        return messages;
    }

    boolean isEmpty() {
        return changes.getServicesCount() == 0;
    }

    boolean isFull() {
        return instances >= MAX_INSTANCES || bytes >= MAX_BYTES;
    }

    /**
     * Adds instances of a service until the message is full.
     *
     * @param removes whether to remove the added keys from their collection
     */
    void add(ServiceName service, Iterator<InstanceKey> keys, boolean removes) {
        ServiceClaims.Builder claims = changes.addServicesBuilder().setService(StoredMapper.name(service));
        addTo(claims, service, keys, removes);
    }

    /** Adds instances of a list that replaces all others of the service. */
    void addWhole(ServiceName service, Iterator<InstanceKey> keys) {
        ServiceClaims.Builder claims = changes.addServicesBuilder()
                .setService(StoredMapper.name(service))
                .setWhole(true);
        addTo(claims, service, keys, false);
        claims.setMore(keys.hasNext());
    }

    private void addTo(ServiceClaims.Builder claims, ServiceName service, Iterator<InstanceKey> keys, boolean removes) {
        ClaimsBuilder builder = new ClaimsBuilder(claims);
        for (; !isFull() && keys.hasNext(); instances++) {
            InstanceKey key = keys.next();
            List<Registration> all = shard.claims(service, key);
            builder.add(key, all);
            for (Registration each : all) {
                bytes += MemoryLimits.of(each.instance());
            }
            for (Tombstone tombstone : shard.tombstones().of(service, key)) {
                claims.addTombstones(ClaimMapper.replicated(tombstone));
            }
            if (removes) {
                keys.remove();
            }
        }
    }

    FeedMessage build() {
        return FeedMessage.newBuilder().setChanges(changes).build();
    }
}
