// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable.ratis;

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
            return "no server leads the durable log (expected: more than half of the servers are connected)";
        } else if (refusal instanceof LeaderNotReadyException || refusal instanceof LeaderSteppingDownException) {
            return "another server is taking the lead of the durable log";
        } else if (refusal instanceof TransferLeadershipException) {
            return "the server has not taken the lead in time (expected: it is connected and has all changes)";
        } else if (refusal instanceof ServerNotReadyException) {
            return "the durable log is not open at the moment";
        }
        log.warn("the durable log has refused a request: {}", String.valueOf(refusal));
        return "the durable log has refused it; see the log of its leader";
    }
}
