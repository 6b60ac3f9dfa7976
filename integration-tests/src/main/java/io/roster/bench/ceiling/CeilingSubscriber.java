// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.ceiling;

import io.grpc.ServerCall;
import io.roster.server.transport.UnreadResponses;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * The sending side of a stream with subscriptions. While the client does not read, the changes of each service are
 * merged, as in a real server. Confined to the stream's loop.
 */
final class CeilingSubscriber {

    private final Ceiling ceiling;
    private final ServerCall<byte[], PreparedMessage> call;

    /** The subscriptions with changes that were not sent. */
    private final Queue<Subscription> waiting = new ArrayDeque<>(2);

    private final List<ByteBuffer> services = new ArrayList<>(1);

    CeilingSubscriber(Ceiling ceiling, ServerCall<byte[], PreparedMessage> call) {
        this.ceiling = ceiling;
        this.call = call;
        // The threshold of a real server.
        call.setOnReadyThreshold(UnreadResponses.SMALL_BYTES);
    }

    /** What it has subscribed to. */
    List<ByteBuffer> services() {
        return services;
    }

    /** Sends a message that belongs to no change. */
    void send(PreparedMessage message) {
        call.sendMessage(message);
    }

    /** The client reads again. */
    void onReady() {
        while (!waiting.isEmpty() && call.isReady()) {
            waiting.remove().send();
        }
    }

    /** The subscription to one service. */
    final class Subscription {

        private int unsentChanges;

        boolean belongsTo(CeilingSubscriber subscriber) {
            return subscriber == CeilingSubscriber.this;
        }

        void push(int changes) {
            boolean isWaiting = unsentChanges > 0;
            unsentChanges += changes;
            if (isWaiting) {
                return;
            }
            if (waiting.isEmpty() && call.isReady()) {
                send();
            } else {
                waiting.add(this);
            }
        }

        private void send() {
            ceiling.pushes().send(call, unsentChanges);
            unsentChanges = 0;
        }
    }
}
