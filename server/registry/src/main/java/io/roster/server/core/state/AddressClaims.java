// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.Tombstone;
import io.roster.server.core.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the claims at one address of a service, in any cluster and spelling. An application that has crashed leaves its
 * claims there for a while, and they would keep the address listed after its successor has deregistered. Called on the
 * shard's loop.
 */
final class AddressClaims {

    private AddressClaims() {}

    /** The claims that a deregistration ends in addition to its own, if their clients are missing. */
    static List<Registration> olderThan(ServiceState service, Tombstone tombstone) {
        List<Registration> claims = at(service, tombstone.claim().key());
        claims.removeIf(claim -> !tombstone.endsIfMissing(claim.client().id(), claim.stamp()));
        return claims;
    }

    /** Whether only missing clients keep an instance registered or, if there is no such instance, its address. */
    static boolean areAllMissing(ServiceState service, InstanceKey key) {
        List<Registration> exact = service.claims(key);
        List<Registration> meant = exact.isEmpty() ? at(service, key) : exact;
        return !meant.isEmpty() && meant.stream().allMatch(Registration::isMissing);
    }

    /**
     * Whether another member has a claim that a deregistration without a claim of its own may end. A member reports a lost
     * stream only after a moment, so a replica of an earlier connection may still seem connected.
     */
    static boolean hasReplicaOfMissingClient(ServiceState service, ClaimKey meant) {
        InstanceKey key = meant.key();
        if (meant.isOfEarlierConnections()
                && service.claims(key).stream().anyMatch(claim -> claim.isRemote() && claim.mayBeAbandoned())) {
            return true;
        }
        return areAllMissing(service, key) && at(service, key).stream().anyMatch(Registration::isRemote);
    }

    private static List<Registration> at(ServiceState service, InstanceKey address) {
        List<InstanceKey> spellings = new ArrayList<>(service.spellings().othersInAnyCluster(address));
        spellings.add(address);
        List<Registration> claims = new ArrayList<>();
        for (String cluster : service.instances().clusters()) {
            for (InstanceKey spelling : spellings) {
                claims.addAll(service.claims(new InstanceKey(spelling.ip(), address.port(), cluster)));
            }
        }
        return claims;
    }
}
