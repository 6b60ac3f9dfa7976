// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.MovedInstance;
import io.roster.proto.cluster.v1.ReplicatedClaim;
import io.roster.proto.cluster.v1.ServiceClaims;
import io.roster.proto.storage.v1.StoredEureka;
import io.roster.server.client.Client;
import io.roster.server.client.ClientIdentity;
import io.roster.server.core.command.TrafficRecord;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.state.Registration;
import io.roster.server.storage.format.EurekaMapper;
import io.roster.server.storage.format.StoredMapper;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Adds registrations to a message. What several of them have in common is in the message once. Used by one thread.
 */
final class ClaimsBuilder {

    private final ServiceClaims.Builder message;
    private final Map<Map<String, String>, Integer> metadata = new HashMap<>(2);
    private final Map<Client, Integer> clients = new HashMap<>(2);

    ClaimsBuilder(ServiceClaims.Builder message) {
        this.message = message;
    }

    /**
     * Adds what this server's clients have registered for an instance.
     *
     * @param all all registrations of the instance
     */
    void add(InstanceKey key, List<Registration> all) {
        boolean isRemoved = true;
        MovedInstance.Builder elsewhere = null;
        for (Registration claim : all) {
            if (claim.isOwn()) {
                add(claim);
                isRemoved = false;
            } else if (claim.isElsewhere()) {
                elsewhere = elsewhere == null ? MovedInstance.newBuilder().setKey(StoredMapper.key(key)) : elsewhere;
                elsewhere.addClients(claim.client().id());
            }
        }
        if (isRemoved) {
            message.addRemoved(StoredMapper.key(key));
        }
        if (elsewhere != null) {
            message.addMoved(elsewhere);
        }
    }

    void add(Registration claim) {
        Instance instance = claim.instance();
        InstanceKey key = instance.key();
        ReplicatedClaim.Builder added = ReplicatedClaim.newBuilder()
                .setIp(key.ip())
                .setPort(key.port())
                .setDisabled(!instance.isEnabled())
                .setUnhealthy(!instance.isHealthy())
                .setMetadata(metadata(instance.metadata()))
                .setClient(client(claim))
                .setSessionNumber(claim.sessionNumber())
                .setStamp(claim.stamp())
                .setTimedOut(claim.isTimedOut())
                .setFailing(claim.isFailing())
                .setOverdue(claim.isOverdue())
                .setAbandoned(claim.isAbandoned());
        if (!key.cluster().equals(InstanceKey.DEFAULT_CLUSTER)) {
            added.setCluster(key.cluster());
        }
        if (instance.weight() != 1) {
            added.setWeight(instance.weight());
        }
        StoredEureka eureka = EurekaMapper.stored(instance);
        if (eureka != null) {
            added.setEureka(eureka);
        }
        TrafficRecord traffic = claim.traffic();
        if (traffic != null) {
            added.setInTrafficSinceMs(traffic.inTrafficSinceMs()).addAllFormerIps(traffic.formerIps());
        }
        message.addClaims(added.build());
    }

    private int metadata(Map<String, String> entries) {
        return entries.isEmpty()
                ? 0
                : metadata.computeIfAbsent(
                        entries,
                        added -> message.addMetadata(StoredMapper.metadata(added))
                                .getMetadataCount());
    }

    private int client(Registration claim) {
        return clients.computeIfAbsent(claim.client(), added -> {
            message.addClients(ClaimMapper.replicated(ClientIdentity.of(added, claim.isLeased())));
            return message.getClientsCount() - 1;
        });
    }
}
