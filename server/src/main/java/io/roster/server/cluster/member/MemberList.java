// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers of the cluster at a moment.
 *
 * @param self this server
 * @param others all others whose addresses are known
 * @param size how many servers belong to the cluster, known or not
 * @param hasSelf false if this server is not among them
 */
public record MemberList(Member self, List<Member> others, int size, boolean hasSelf) {

    /** The most members of a cluster. */
    public static final int MAX = 9;

    /** A cluster with this server. */
    public MemberList(Member self, List<Member> others, int size) {
        this(self, others, size, true);
    }

    /** A cluster of which all addresses are known. */
    public MemberList(Member self, List<Member> others) {
        this(self, others, others.size() + 1);
    }

    public Set<String> names() {
        return Stream.concat(hasSelf ? Stream.of(self) : Stream.empty(), others.stream())
                .map(Member::name)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether all addresses are known. */
    public boolean isComplete() {
        return others.size() + (hasSelf ? 1 : 0) >= size;
    }

    /** Whether another server with this name belongs to the cluster. */
    public boolean hasOther(String name) {
        return others.stream().anyMatch(member -> member.name().equals(name));
    }
}
