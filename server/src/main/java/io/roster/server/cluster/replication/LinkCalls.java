// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FollowerMessage;
import io.roster.server.loop.EventLoop;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The open calls to another member: one for each part of its services, and none if there is no connection. Confined to the
 * link's loop, on which it also calls the handlers.
 */
final class LinkCalls {

    /** How often the direct connection is tried while others relay the calls. */
    private static final long PING_MS = 2_000;

    private final MemberTransport transport;
    private final LinkContext context;
    private final EventLoop loop;
    private final Handler onMessage;
    private final BiConsumer<String, MemberTransport.Ending> onEnd;
    private final Map<Integer, MemberTransport.Call> open = new HashMap<>();

    /** Null if the calls go to the member directly. */
    private @Nullable Route route;

    private MemberTransport.@Nullable Call ping;
    private long pingMs;

    /** Receives the messages of all calls. */
    @FunctionalInterface
    interface Handler {
        void handle(int part, MemberTransport.Call call, FeedMessage message);
    }

    /**
     * @param onEnd called with the reason when the other side ends an open call, not after {@link #cancel}
     */
    LinkCalls(
            MemberTransport transport,
            LinkContext context,
            Handler onMessage,
            BiConsumer<String, MemberTransport.Ending> onEnd) {
        this.transport = transport;
        this.context = context;
        this.loop = context.loop();
        this.onMessage = onMessage;
        this.onEnd = onEnd;
    }

    void open(int part) {
        PartReceiver receiver = new PartReceiver(part);
        MemberTransport.Call call = (route == null ? transport : route.first()).open(receiver);
        open.put(part, call);
        receiver.call = call;
        call.send(FollowerMessage.newBuilder()
                .setFollow(context.identity().toBuilder()
                        .setPart(part)
                        .addAllRoute(route == null ? List.of() : route.rest()))
                .build());
    }

    /** The way of the calls; null if they go to the member directly. */
    @Nullable
    Route route() {
        return route;
    }

    /** Sets the way of the next calls. */
    void route(@Nullable Route next) {
        route = next;
    }

    /** Tries the direct connection, if that is due, and runs a task if it works. */
    void ping(Runnable onReached) {
        if (loop.nowMs() - pingMs < (ping == null ? PING_MS : Link.SILENCE_MS)) {
            return;
        }
        if (ping != null) {
            ping.cancel("no response");
            transport.reconnect();
        }
        long sentMs = loop.nowMs();
        pingMs = sentMs;
        ping = transport.open(new MemberTransport.Receiver() {
            @Override
            public void onMessage(FeedMessage message) {}

            @Override
            public void onEnd(String reason, MemberTransport.Ending ending) {
                loop.execute(() -> {
                    ping = pingMs == sentMs ? null : ping;
                    if (ending == MemberTransport.Ending.REJECTED && route != null && !open.isEmpty()) {
                        onReached.run();
                    } else if (route != null && pingMs == sentMs) {
                        transport.reconnect();
                    }
                });
            }
        });

        ping.send(FollowerMessage.newBuilder()
                .setFollow(context.identity().toBuilder().setPing(true))
                .build());
    }

    boolean isOpen(int part, MemberTransport.@Nullable Call call) {
        return call != null && open.get(part) == call;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** The call for the first part, or null. */
    MemberTransport.@Nullable Call first() {
        return open.get(0);
    }

    Collection<MemberTransport.Call> all() {
        return open.values();
    }

    /** Ends all calls. */
    void cancel(String reason) {
        List<MemberTransport.Call> ended = List.copyOf(open.values());
        open.clear();
        ended.forEach(call -> call.cancel(reason));
    }

    /** Hands everything of one call to the loop. */
    private final class PartReceiver implements MemberTransport.Receiver {

        private final int part;
        private MemberTransport.@Nullable Call call;

        PartReceiver(int part) {
            this.part = part;
        }

        @Override
        public void onMessage(FeedMessage message) {
            loop.run(() -> {
                MemberTransport.Call present = call;
                if (present != null && isOpen(part, present)) {
                    onMessage.handle(part, present, message);
                }
            });
        }

        @Override
        public void onEnd(String reason, MemberTransport.Ending ending) {
            // Not at once: the call may end while it is opened.
            loop.execute(() -> {
                if (isOpen(part, call)) {
                    onEnd.accept(reason, ending);
                }
            });
        }
    }
}
