// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import io.roster.server.storage.raft.Voters;
import java.util.List;

/**
 * What adding or removing a member has done, or would do.
 *
 * @param changes false if it was done before
 * @param isInLog whether the Raft log holds the members. Otherwise only the files do
 * @param members the members afterwards, sorted
 * @param voters the present voters that stay
 * @param failed the servers whose member files could not be changed
 */
public record MemberEffect(boolean changes, boolean isInLog, List<String> members, Voters voters, List<String> failed) {

    public MemberEffect withFailed(List<String> servers) {
        return new MemberEffect(changes, isInLog, members, voters, servers);
    }
}
