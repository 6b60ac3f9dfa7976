// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FollowerMessage;
import io.roster.server.loop.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * Passes a call on between two members that cannot reach each other. It reads from the one only as fast as the other does. Thread: any;
 * the fields belong to the loop.
 */
final class Relay implements MemberTransport.Receiver {

    private final Follower.Stream caller;
    private final EventLoop loop;

    /** Null after the end. */
    private MemberTransport.@Nullable Call next;

    /** Messages that were sent while the caller did not read. */
    private int unread;

    Relay(Follower.Stream caller, EventLoop loop) {
        this.caller = caller;
        this.loop = loop;
    }

    void open(MemberTransport transport) {
        loop.execute(() -> next = transport.open(this));
    }

    /** Passes on a message of the caller. */
    void send(FollowerMessage message) {
        loop.execute(() -> {
            if (next != null) {
                next.send(message);
            }
        });
    }

    @Override
    public void onMessage(FeedMessage message) {
        loop.execute(() -> {
            if (next != null) {
                caller.send(message);
                unread++;
                requestMore();
            }
        });
    }

    /** The caller reads again. */
    void onReady() {
        loop.execute(this::requestMore);
    }

    private void requestMore() {
        for (; next != null && unread > 0 && caller.isReady(); unread--) {
            next.requestOne();
        }
    }

    @Override
    public void onEnd(String reason, MemberTransport.Ending ending) {
        loop.execute(() -> {
            if (next != null) {
                next = null;
                caller.end(reason);
            }
        });
    }

    /** The caller has ended its call. */
    void close() {
        loop.execute(() -> {
            if (next != null) {
                next.cancel("the member has closed the replication stream");
                next = null;
            }
        });
    }
}
