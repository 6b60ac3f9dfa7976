// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import com.google.protobuf.ByteString;
import io.roster.proto.cluster.v1.ClientReport;
import io.roster.proto.cluster.v1.ReplicatedClaim;
import io.roster.proto.cluster.v1.ReplicatedClient;
import io.roster.proto.cluster.v1.ReplicatedTombstone;
import io.roster.proto.cluster.v1.ServiceClaims;
import io.roster.server.client.ClientIdentity;
import io.roster.server.client.SessionHash;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.RemoteClaim;
import io.roster.server.core.command.Tombstone;
import io.roster.server.core.command.TrafficRecord;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.state.Registration;
import io.roster.server.storage.format.EurekaMapper;
import io.roster.server.storage.format.StoredMapper;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts registrations to messages between members and back. Stateless; thread: any. */
public final class ClaimMapper {

    private ClaimMapper() {}

    /** The instances of a message that clients of other servers have registered, and the ids of these clients. */
    static Map<InstanceKey, Set<String>> moved(ServiceClaims message) {
        return message.getMovedCount() == 0
                ? Map.of()
                : message.getMovedList().stream()
                        .collect(Collectors.toMap(
                                moved -> StoredMapper.key(moved.getKey()),
                                moved -> Set.copyOf(moved.getClientsList()),
                                (first, second) -> second));
    }

    /**
     * For each instance of a message its registrations.
     *
     * @throws IllegalArgumentException if the message is malformed
     */
    public static Map<InstanceKey, List<RemoteClaim>> claims(ServiceClaims message) {
        int count = message.getClaimsCount() + message.getRemovedCount();
        Map<InstanceKey, List<RemoteClaim>> claims = new HashMap<>(2 * count);
        // Instances with the same metadata share its memory.
        Instance[] examples = new Instance[message.getMetadataCount() + 1];
        List<ClientIdentity> clients =
                message.getClientsList().stream().map(ClaimMapper::identity).toList();
        for (ReplicatedClaim stored : message.getClaimsList()) {
            RemoteClaim claim = claim(stored, message, examples, clients);
            List<RemoteClaim> former = claims.put(claim.instance().key(), List.of(claim));
            if (former != null) {
                claims.put(claim.instance().key(), with(former, claim));
            }
        }
        message.getRemovedList().forEach(key -> claims.put(StoredMapper.key(key), List.of()));
        return claims;
    }

    /** A client has one registration of an instance, its latest. A copy of several runs of a member can have one of each run. */
    private static List<RemoteClaim> with(List<RemoteClaim> others, RemoteClaim added) {
        List<RemoteClaim> all = new ArrayList<>(others);
        for (int i = 0; i < all.size(); i++) {
            RemoteClaim other = all.get(i);
            if (other.client().id().equals(added.client().id())) {
                all.set(i, added.isAfter(other) ? added : other);
                return all;
            }
        }
        all.add(added);
        return all;
    }

    private static RemoteClaim claim(
            ReplicatedClaim stored,
            ServiceClaims message,
            @Nullable Instance[] examples,
            List<ClientIdentity> clients) {
        InstanceKey key = key(stored);
        double weight = stored.hasWeight() ? stored.getWeight() : 1;
        boolean isEnabled = !stored.getDisabled();
        boolean isHealthy = !stored.getUnhealthy();
        int metadata = checked("metadata", stored.getMetadata(), examples.length);
        Instance example = examples[metadata];
        Instance instance = example != null
                ? example.like(key, weight, isEnabled, isHealthy)
                : new Instance(
                        key,
                        weight,
                        isEnabled,
                        isHealthy,
                        metadata == 0
                                ? Map.of()
                                : message.getMetadata(metadata - 1).getEntriesMap());
        examples[metadata] = instance;
        return new RemoteClaim(
                clients.get(checked("client", stored.getClient(), clients.size())),
                EurekaMapper.restored(AddressRules.decoded(instance), stored.hasEureka() ? stored.getEureka() : null),
                stored.getSessionNumber(),
                stored.getStamp(),
                stored.getTimedOut(),
                stored.getFailing(),
                stored.getOverdue(),
                stored.getAbandoned(),
                stored.hasInTrafficSinceMs()
                        ? new TrafficRecord(stored.getInTrafficSinceMs(), stored.getFormerIpsList())
                        : null);
    }

    static InstanceKey key(ReplicatedClaim stored) {
        return new InstanceKey(
                stored.getIp(),
                stored.getPort(),
                stored.getCluster().isEmpty() ? InstanceKey.DEFAULT_CLUSTER : stored.getCluster());
    }

    private static int checked(String what, int index, int size) {
        if (index < 0 || index >= size) {
            throw new IllegalArgumentException(
                    what + " of a registration: " + index + " (expected: less than " + size + ")");
        }
        return index;
    }

    private static ClientIdentity identity(ReplicatedClient client) {
        return new ClientIdentity(
                client.getId(),
                client.getPrincipal(),
                client.getLeased(),
                client.getSession().isEmpty()
                        ? null
                        : SessionHash.ofBytes(client.getSession().toByteArray()),
                client.getApp(),
                StoredMapper.ports(client.getPortsList()),
                client.getMissingProcess(),
                client.hasChosenGraceMs() ? (Long) client.getChosenGraceMs() : null,
                client.getLibrary(),
                client.getHost());
    }

    static ReplicatedClient replicated(ClientIdentity client) {
        ReplicatedClient.Builder message = ReplicatedClient.newBuilder()
                .setId(client.id())
                .setPrincipal(client.principal())
                .setLeased(client.isLeased())
                .setApp(client.app())
                .addAllPorts(StoredMapper.ports(client.ports()))
                .setMissingProcess(client.missingProcess())
                .setLibrary(client.library())
                .setHost(client.host());
        Optional.ofNullable(client.chosenGraceMs()).ifPresent(message::setChosenGraceMs);
        if (client.session() != null) {
            message.setSession(ByteString.copyFrom(client.session().bytes()));
        }
        return message.build();
    }

    static ReplicatedTombstone replicated(Tombstone tombstone) {
        return ReplicatedTombstone.newBuilder()
                .setKey(StoredMapper.key(tombstone.claim().key()))
                .setClientId(tombstone.claim().clientId())
                .setSessionNumber(tombstone.sessionNumber())
                .setStamp(tombstone.stamp())
                .setEndsMissing(tombstone.endsMissing())
                .build();
    }

    static List<Tombstone> tombstones(ServiceClaims message) {
        return message.getTombstonesCount() == 0
                ? List.of()
                : message.getTombstonesList().stream()
                        .map(each -> new Tombstone(
                                new ClaimKey(each.getClientId(), StoredMapper.key(each.getKey())),
                                each.getSessionNumber(),
                                each.getStamp(),
                                each.getEndsMissing()))
                        .toList();
    }

    static ClientReport report(Registration claim) {
        return ClientReport.newBuilder()
                .setService(StoredMapper.name(claim.service()))
                .setKey(StoredMapper.key(claim.instance().key()))
                .setClientId(claim.client().id())
                .build();
    }
}
