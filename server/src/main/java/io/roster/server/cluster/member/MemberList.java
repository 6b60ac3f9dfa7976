// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import java.util.List;

/**
 * The servers of the cluster at a moment.
 *
 * @param self this server
 * @param others all others whose addresses are known
 * @param size how many servers belong to the cluster, known or not
 */
public record MemberList(Member self, List<Member> others, int size) {

    /** A cluster of which all addresses are known. */
    public MemberList(Member self, List<Member> others) {
        this(self, others, others.size() + 1);
    }

    /** Whether another server with this name belongs to the cluster. */
    public boolean hasOther(String name) {
        return others.stream().anyMatch(member -> member.name().equals(name));
    }
}
