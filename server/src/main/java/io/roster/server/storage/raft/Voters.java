// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * The servers whose majority is the quorum. Every change of members is checked with {@link #hasQuorum} of the voters
 * that it leaves, as in etcd's strict reconfiguration check. Immutable.
 *
 * @param all their names, sorted
 * @param disconnected those that do not follow the leader now
 */
public record Voters(List<String> all, List<String> disconnected) {

    public static Voters of(Collection<String> names, Predicate<String> isConnected) {
        List<String> all = names.stream().distinct().sorted().toList();
        return new Voters(all, all.stream().filter(isConnected.negate()).toList());
    }

    /** Those that stay after a change. */
    public Voters only(Predicate<String> stays) {
        return of(all.stream().filter(stays).toList(), name -> !disconnected.contains(name));
    }

    public int connectedCount() {
        return all.size() - disconnected.size();
    }

    /** Whether more than half of them are connected. */
    public boolean hasQuorum() {
        return connectedCount() > all.size() / 2;
    }
}
