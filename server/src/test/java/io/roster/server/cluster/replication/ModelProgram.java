// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.RecordedAck;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestNode;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A program in a {@link ModelCluster}. It does what its client library does, and finds another server when it has lost its own. */
final class ModelProgram {

    /** The client library. */
    enum Kind {
        /** Numbers its streams, and says when it has repeated everything. */
        SDK,
        RELEASED_SDK,
        HEARTBEATS
    }

    private static final long GRACE_MS = 5_000;
    private static final long HEARTBEAT_MS = 5_000;
    private static final long PATIENCE_MS = 3_000;

    private final ModelCluster model;
    private final Kind kind;
    private final String address;
    private final Set<String> wanted = new TreeSet<>();

    /** The last registration, heartbeat or deregistration in each service. */
    private final Map<String, RecordedAck> answers = new TreeMap<>();

    /** When it has last registered something with each member, without a session. */
    private final Map<Integer, Long> registeredMs = new TreeMap<>();

    private boolean mayHaveOvertaken;
    private int member;
    private @Nullable TestNode server;
    private @Nullable StreamClient stream;

    /** Not null while it waits for the end of a handshake. */
    private @Nullable CompletableFuture<Boolean> handshake;

    private int sessionNumber = 1;

    /** The number that the server has given to its last stream. */
    private int countedNumber;

    private boolean hasLostSession;
    private long answeredMs;
    private long heartbeatMs;

    ModelProgram(ModelCluster model, Kind kind, String address) {
        this.model = model;
        this.kind = kind;
        this.address = address;
    }

    Kind kind() {
        return kind;
    }

    String address() {
        return address;
    }

    /** The member that it uses, or has used last. */
    int member() {
        return member;
    }

    /** Whether it has become a new client once. What the former one had ends only with its grace period. */
    boolean hasLostSession() {
        return hasLostSession;
    }

    /**
     * Whether a deregistration may count as earlier than a registration that another server had received: it has arrived
     * first, or its server has missed several moves of a client that does not number its streams.
     */
    boolean mayHaveOvertaken() {
        return mayHaveOvertaken;
    }

    boolean wants(String service) {
        return wanted.contains(service);
    }

    /** Whether its last request about a service was acknowledged. */
    boolean isAcknowledged(String service) {
        RecordedAck answer = answers.get(service);
        return answer != null && answer.isOk();
    }

    void register(String service) {
        wanted.add(service);
        answers.remove(service);
        if (server != null && kind == Kind.HEARTBEATS) {
            registeredMs.put(member, model.nowMs());
            answers.put(service, server.beater(address).registers(service, address));
        } else if (stream != null && handshake == null) {
            answers.put(service, stream.registers(service, address));
        }
    }

    void deregister(String service) {
        if (wanted.remove(service)) {
            answers.remove(service);
            sendDeregistration(service);
        }
    }

    private void sendDeregistration(String service) {
        if (server != null && kind == Kind.HEARTBEATS) {
            mayHaveOvertaken |= registeredMs.entrySet().stream()
                    .anyMatch(last -> last.getKey() != member && model.nowMs() - last.getValue() < Promises.SOON_MS);
            answers.put(service, server.beater(address).deregisters(service, address));
        } else if (stream != null && handshake == null) {
            answers.put(service, stream.deregisters(service, address));
        }
    }

    /** Ends in order, or as by {@code kill -9}. */
    void end(boolean isOrderly) {
        if (isOrderly) {
            Set.copyOf(wanted).stream().sorted().forEach(this::deregister);
        }
        if (server != null && stream != null && handshake == null) {
            server.loops().get(0).execute(isOrderly ? stream::leaves : stream::losesStream);
        }
    }

    void moveTo(int next) {
        if (!model.serves(next)) {
            return;
        }
        if (server != null && stream != null && handshake == null) {
            server.loops().get(0).execute(stream::losesStream);
        }
        member = next;
        server = model.cluster().node(next);
        answeredMs = model.nowMs();
        handshake = kind == Kind.HEARTBEATS
                ? null
                : model.cluster().membership(next).links().catchUp();
    }

    /** Tries a random member if its own one asks for that, and stays if that one cannot serve it either. */
    void followRedirect() {
        if (server != null && asksToMove(member)) {
            int next = model.cluster().random().nextInt(model.cluster().size());
            if (model.serves(next) && !asksToMove(next)) {
                moveTo(next);
            }
        }
    }

    private boolean asksToMove(int asking) {
        return model.serves(asking)
                && !model.cluster()
                        .node(asking)
                        .clients()
                        .situation()
                        .redirectReason()
                        .isEmpty();
    }

    /** Does what is due. */
    void act() {
        TestCluster cluster = model.cluster();
        TestNode present = server;
        if (present == null
                || !cluster.isRunning(member)
                || cluster.node(member) != present
                || model.nowMs() - answeredMs > PATIENCE_MS) {
            moveTo(cluster.random().nextInt(cluster.size()));
        } else if (cluster.works(member)) {
            answeredMs = model.nowMs();
            if (kind == Kind.HEARTBEATS) {
                sendHeartbeats(present);
            } else if (handshake != null && handshake.isDone()) {
                handshake = null;
                resume(present);
            } else if (handshake == null && stream != null && stream.isEnding()) {
                moveTo(member);
            }
        }
    }

    private void sendHeartbeats(TestNode present) {
        boolean isDue = model.nowMs() >= heartbeatMs;
        heartbeatMs = isDue ? model.nowMs() + HEARTBEAT_MS : heartbeatMs;
        for (String service : wanted) {
            RecordedAck last = answers.get(service);
            if (last == null || (last.isDone() && !last.isOk())) {
                register(service);
            } else if (isDue) {
                answers.put(service, present.beater(address).beats(service, address));
            }
        }
    }

    private void resume(TestNode present) {
        present.settle();
        sessionNumber++;
        hasLostSession |= stream != null && !stream.isKnownTo(present);
        StreamClient next = stream != null && stream.isKnownTo(present)
                ? stream.movesTo(present, kind == Kind.SDK ? sessionNumber : 0)
                : present.provider(address + '-' + sessionNumber, GRACE_MS);
        mayHaveOvertaken |= kind == Kind.RELEASED_SDK
                && next.client().sessionNumber() > 1
                && next.client().sessionNumber() < countedNumber;
        countedNumber = next.client().sessionNumber();
        stream = next;
        present.settle();
        for (String service : ModelCluster.SERVICES) {
            if (wants(service)) {
                answers.put(service, next.repeats(service, InstanceText.at(address)));
            } else if (!isAcknowledged(service)) {
                sendDeregistration(service);
            }
        }
        if (kind == Kind.SDK) {
            next.completes();
        }
    }
}
