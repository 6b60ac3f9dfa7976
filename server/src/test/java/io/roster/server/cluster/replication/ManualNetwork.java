// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import com.google.common.collect.ImmutableList;
import io.roster.proto.cluster.v1.Answer;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FollowerMessage;
import io.roster.proto.cluster.v1.Question;
import io.roster.server.cluster.member.Member;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A network between members that a test controls. Messages of one call arrive in their order, when the test delivers them.
 */
final class ManualNetwork {

    private final Map<String, Membership> servers = new HashMap<>();
    private final Map<List<Member>, Fault> faults = new HashMap<>();
    private final List<Connection> connections = new ArrayList<>();
    private boolean isDamaging;

    /** What happens to the calls that one member makes to another one. */
    enum Fault {
        NONE,
        /** They end on both sides, and new ones fail. */
        CUT,
        /** The same, but new ones are refused, as by the port of a member that has crashed. */
        REJECTED,
        /** Nothing arrives until the fault ends, and neither side notices. */
        SILENT
    }

    void add(Member member, Membership server) {
        servers.put(member.name(), server);
    }

    /** A member does not answer any more; all its calls end. */
    void remove(Member member) {
        servers.remove(member.name());
        List.copyOf(connections).stream()
                .filter(each -> each.from.equals(member) || each.to.equals(member))
                .forEach(Connection::end);
    }

    void disturb(Member from, Member to, Fault fault) {
        faults.put(List.of(from, to), fault);
        for (Connection each : List.copyOf(connections)) {
            if (each.from.equals(from) && each.to.equals(to)) {
                each.isSilent = fault == Fault.SILENT;
                if (fault == Fault.CUT || fault == Fault.REJECTED) {
                    each.end();
                }
            }
        }
    }

    Fault fault(Member from, Member to) {
        return faults.getOrDefault(List.of(from, to), Fault.NONE);
    }

    /** The next registrations that a member receives refer to clients that are missing in the message. */
    void damageNextChanges() {
        isDamaging = true;
    }

    private FeedMessage received(FeedMessage message) {
        if (!isDamaging || message.getChanges().getServicesCount() == 0) {
            return message;
        }
        isDamaging = false;
        FeedMessage.Builder damaged = message.toBuilder();
        damaged.getChangesBuilder().getServicesBuilder(0).clearClients();
        return damaged.build();
    }

    MemberTransport from(Member from, Member to) {
        return new MemberTransport() {
            @Override
            public MemberTransport.Call open(MemberTransport.Receiver receiver) {
                Connection connection = new Connection(from, to, receiver);
                Membership server = servers.get(to.name());
                connection.isSilent = fault(from, to) == Fault.SILENT;
                if (server == null || fault(from, to) == Fault.CUT || fault(from, to) == Fault.REJECTED) {
                    receiver.onEnd(
                            "no connection",
                            fault(from, to) == Fault.CUT || connection.isSilent
                                    ? MemberTransport.Ending.UNREACHABLE
                                    : MemberTransport.Ending.ENDED);
                } else {
                    connections.add(connection);
                    connection.call = server.server().open(connection, from.name());
                }
                return connection;
            }

            @Override
            public CompletableFuture<List<Answer>> ask(Question question, long timeoutMs) {
                Membership server = servers.get(to.name());
                return server == null || fault(from, to) != Fault.NONE
                        ? CompletableFuture.failedFuture(new IOException("no connection"))
                        : server.links()
                                .answers()
                                .answer(question, Runnable::run)
                                .thenApply(ImmutableList::copyOf);
            }

            @Override
            public void reconnect() {
                // Each call has its own connection.
            }

            @Override
            public void close() {}
        };
    }

    /** Delivers one message of a randomly chosen call; false if there is none. */
    boolean deliver(Random random) {
        List<Connection> busy = connections.stream().filter(Connection::isBusy).toList();
        if (busy.isEmpty()) {
            return false;
        }
        busy.get(random.nextInt(busy.size())).deliver(random);
        return true;
    }

    /** One call, with the messages that are under way. */
    private final class Connection implements MemberTransport.Call, Follower.Stream {

        /** So few that a follower is often not ready. */
        private static final int WINDOW = 3;

        private final Member from;
        private final Member to;
        private final MemberTransport.Receiver receiver;
        private final Deque<FollowerMessage> requests = new ArrayDeque<>();
        private final Deque<FeedMessage> responses = new ArrayDeque<>();
        private boolean isSilent;
        private int window = WINDOW;
        private FeedServer.@Nullable Call call;

        Connection(Member from, Member to, MemberTransport.Receiver receiver) {
            this.from = from;
            this.to = to;
            this.receiver = receiver;
        }

        boolean isBusy() {
            return !isSilent && (!requests.isEmpty() || (!responses.isEmpty() && window > 0));
        }

        void deliver(Random random) {
            if (!requests.isEmpty() && (responses.isEmpty() || window == 0 || random.nextBoolean())) {
                if (call != null) {
                    call.onMessage(requests.remove());
                }
            } else {
                window--;
                boolean wasFull = !isReady();
                receiver.onMessage(received(responses.remove()));
                if (wasFull && isReady() && call != null) {
                    call.onReady();
                }
            }
        }

        /** The connection breaks: both sides notice. */
        void end() {
            end("the connection broke", MemberTransport.Ending.UNKNOWN);
        }

        private void end(String reason, MemberTransport.Ending ending) {
            if (connections.remove(this)) {
                receiver.onEnd(reason, ending);
                if (call != null) {
                    call.onEnd();
                }
            }
        }

        @Override
        public void send(FollowerMessage message) {
            requests.add(message);
        }

        @Override
        public void requestOne() {
            window++;
        }

        @Override
        public void cancel(String reason) {
            if (connections.remove(this) && call != null) {
                call.onEnd();
            }
        }

        @Override
        public boolean isReady() {
            return responses.size() < WINDOW;
        }

        @Override
        public void send(FeedMessage message) {
            responses.add(message);
        }

        @Override
        public void end(String reason) {
            end(reason, MemberTransport.Ending.REJECTED);
        }
    }
}
