// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.client.ClientManager;
import io.roster.server.client.ClientRegistration;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Finds the registrations that a heartbeat or a deregistration means, if they belong to their address and not to a
 * connection. It means the one in its own spelling. If there is none, it means those in all other spellings. No search waits
 * for a loop, so the requests of a client keep their order. Thread: any.
 */
public record RegisteredSpellings(Registry registry, ClientManager clients) {

    /**
     * The claims that heartbeats keep; at least one, which need not exist.
     *
     * @param from the trusted address of the request
     * @param listing gives the listed key for a spelling, as {@link InstanceNames} does
     */
    public List<ClaimKey> leased(
            ServiceName service,
            InstanceKey sent,
            InstanceMatch match,
            String from,
            UnaryOperator<InstanceKey> listing) {
        return meant(service, sent, match, key -> registry.instanceNames().leased(service, listing.apply(key), from));
    }

    /** The keys of persistent instances; at least one for each sent key. The Raft log compares strings. */
    public List<InstanceKey> persistent(ServiceName service, List<InstanceKey> sent, InstanceMatch match) {
        Function<InstanceKey, ClaimKey> claimOf = key -> new ClaimKey(AddressClients.persistentId(service, key), key);
        return sent.stream()
                .flatMap(key -> meant(service, key, match, claimOf).stream())
                .map(ClaimKey::key)
                .distinct()
                .toList();
    }

    /**
     * The registration of a claim whose client is an address; null if there is none. An address can have registered each of
     * its services with another member.
     */
    public @Nullable Registration find(ServiceName service, ClaimKey claim, InstanceMatch match) {
        Registration found = find(clients.find(claim.clientId()), service, claim.key(), match);
        if (found != null) {
            return found;
        }
        return clients.elsewhere().withId(claim.clientId()).stream()
                .map(replica -> find(replica, service, claim.key(), match))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /**
     * Whether a deregistration of a claim would end a registration of another member: the claim itself, or that of a missing
     * client. It may wait for the loop of the service.
     */
    public CompletableFuture<Boolean> hasReplica(ServiceName service, ClaimKey claim, InstanceMatch match) {
        Registration lease = find(service, claim, match);
        if (lease != null) {
            return CompletableFuture.completedFuture(lease.isRemote());
        }
        return registry.hasReplicaOfMissingClient(service, claim);
    }

    private static @Nullable Registration find(
            @Nullable Client client, ServiceName service, InstanceKey key, InstanceMatch match) {
        for (ClientRegistration each : client == null ? List.<ClientRegistration>of() : client.registrations()) {
            if (each instanceof Registration found
                    && match.isSame(key, found.instance().key())
                    && found.service().equals(service)) {
                return found;
            }
        }
        return null;
    }

    private List<ClaimKey> meant(
            ServiceName service, InstanceKey sent, InstanceMatch match, Function<InstanceKey, ClaimKey> claimOf) {
        ClaimKey own = claimOf.apply(sent);
        ServiceState state = registry.shardOf(service).find(service);
        List<InstanceKey> others = state == null ? List.of() : state.spellings().othersInAnyCluster(sent);
        if (others.isEmpty() || find(service, own, match) != null) {
            return List.of(own);
        }
        List<ClaimKey> found = others.stream()
                .map(key -> find(service, claimOf.apply(key), match))
                .filter(Objects::nonNull)
                .map(each -> new ClaimKey(each.client().id(), each.instance().key()))
                .distinct()
                .toList();
        return found.isEmpty() ? List.of(own) : found;
    }
}
