// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.Answer;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FollowerMessage;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.cluster.v1.Question;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Opens calls to another member. */
public interface MemberTransport {

    /** Opens a call; the receiver's methods are called on any thread, one at a time. */
    Call open(Receiver receiver);

    /** Completes with all parts of the member's answer. */
    CompletableFuture<List<Answer>> ask(Question question, long timeoutMs);

    /** The same for a question whose answer is registrations. */
    default CompletableFuture<List<FormerClaims>> askForClaims(Question question, long timeoutMs) {
        return ask(question, timeoutMs)
                .thenApply(parts -> parts.stream().map(Answer::getClaims).toList());
    }

    /** Later calls need a new connection: the present one does not work. */
    void reconnect();

    /** No more calls are needed. */
    void close();

    /** What the end of a call says of the member. */
    enum Ending {
        /** Its process has ended: its port refuses connections. */
        ENDED,
        /** It works, but does not accept this server. It may do so later. */
        REJECTED,
        /** TLS has failed. A process has the port, but it has not proved that it is the member. */
        UNTRUSTED,
        /** No connection could be opened, as in a network partition, or if its address is gone. It may still work. */
        UNREACHABLE,
        /** It may still work. */
        UNKNOWN
    }

    /** A call to the member. Used on the link's loop. */
    interface Call {

        void send(FollowerMessage message);

        /** Allows one more message. Any thread. */
        void requestOne();

        void cancel(String reason);
    }

    /** Receives what the member sends. */
    interface Receiver {

        void onMessage(FeedMessage message);

        /**
         * The call has ended or could not be opened.
         *
         * @param ending what this says of the member
         */
        void onEnd(String reason, Ending ending);
    }
}
