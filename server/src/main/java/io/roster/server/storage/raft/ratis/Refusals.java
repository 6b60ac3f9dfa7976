// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The refusals of Ratis in words. Its own texts consist of the names of classes and of ids that operators do not know. */
final class Refusals {
    private static final Logger log = LoggerFactory.getLogger(Refusals.class);

    private Refusals() {}

    static String text(@Nullable Throwable refusal) {
        if (refusal instanceof NotLeaderException) {
            return "there is no Raft leader. Electing one needs a quorum: more than half of the servers must be"
                    + " connected";
        } else if (refusal instanceof LeaderNotReadyException || refusal instanceof LeaderSteppingDownException) {
            return "the Raft leader is changing";
        } else if (refusal instanceof TransferLeadershipException) {
            return "the server did not become the Raft leader in time. Check that it is connected and has caught up";
        } else if (refusal instanceof ServerNotReadyException) {
            return "the Raft log is not open at the moment";
        }
        log.warn("the Raft log rejected a request: {}", String.valueOf(refusal));
        return "the Raft log rejected the request; the leader's server log has the reason";
    }
}
