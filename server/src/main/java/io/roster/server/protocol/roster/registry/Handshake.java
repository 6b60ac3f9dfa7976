// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Welcome;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.ServerIdentity;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientStream;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.EvictionRule;
import io.roster.server.client.RemoteClient;
import io.roster.server.client.SessionHash;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Fanout;
import io.roster.server.push.Outbox;
import io.roster.server.security.principal.Caller;
import io.roster.server.transport.grpc.GrpcOutboundStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A valid Hello, and the client and the Welcome that it leads to. Confined to the loop of the stream. */
final class Handshake {

    /** The version of this protocol. */
    private static final int PROTOCOL_VERSION = 1;

    private static final int LABEL_LENGTH = 128;

    /** Several times what the longest valid values need. */
    private static final int MAX_HELLO_BYTES = 16 << 10;

    private final ConnectParts parts;
    private final Caller caller;
    private final Hello hello;
    private final long requestId;
    private final String namespace;
    private final long gracePeriodMs;

    /** See {@link #mayBeOlder}. */
    private boolean mayBeOlder;

    private Handshake(ConnectParts parts, Caller caller, ClientMessage message, String namespace) {
        this.parts = parts;
        this.caller = caller;
        // A handshake may wait, and no budget counts what it keeps.
        this.hello = message.getHello().toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
        this.requestId = message.getRequestId();
        this.namespace = namespace;
        this.gracePeriodMs = isConnectionBased() ? Math.min(hello.getGracePeriodMs(), parts.maxGracePeriodMs()) : 0;
    }

    private boolean isConnectionBased() {
        return hello.getClientKind() == ClientKind.CLIENT_KIND_CONNECTION;
    }

    /**
     * Reads and checks a Hello.
     *
     * @throws RegistryException if it is refused
     */
    static Handshake read(ConnectParts parts, Caller caller, ClientMessage message) {
        Hello hello = message.getHello();
        if (hello.getNeedsQuorum()
                && (parts.members().readIndex().mayBeStale() || parts.members().isIsolated())) {
            throw RegistryException.unavailable("this member has no quorum");
        }
        if (hello.getLeavingServerId().equals(parts.identity().serverId())) {
            throw RegistryException.unavailable("this is the server that the client is leaving");
        }
        try {
            check(hello);
            String namespace = hello.getNamespace().isEmpty()
                    ? ServiceName.DEFAULT_NAMESPACE
                    : parts.decoder().limits().namespace(hello.getNamespace());
            return new Handshake(parts, caller, message, namespace);
        } catch (RegistryException refusal) {
            throw refusal.within("hello");
        }
    }

    private static void check(Hello hello) {
        if (hello.getProtocolVersion() > PROTOCOL_VERSION || hello.getProtocolVersion() < 0) {
            throw RegistryException.invalid(
                    "protocol_version",
                    Integer.toUnsignedString(hello.getProtocolVersion()),
                    String.valueOf(PROTOCOL_VERSION));
        }
        if (hello.getClientKind() != ClientKind.CLIENT_KIND_CONNECTION
                && hello.getClientKind() != ClientKind.CLIENT_KIND_IP_PORT) {
            throw RegistryException.invalid(
                    "client_kind", hello.getClientKindValue(), "CLIENT_KIND_CONNECTION (1) or CLIENT_KIND_IP_PORT (2)");
        }
        if (hello.getGracePeriodMs() < 0) {
            throw RegistryException.invalid("grace_period_ms", hello.getGracePeriodMs(), ">= 0");
        }
        if (hello.getSessionNumber() < 0) {
            throw RegistryException.invalid("session_number", hello.getSessionNumber(), ">= 0");
        }
        NativeDecoder.label("app", hello.getApp(), LABEL_LENGTH);
        NativeDecoder.label("sdk_name", hello.getSdkName(), LABEL_LENGTH);
        NativeDecoder.label("sdk_version", hello.getSdkVersion(), LABEL_LENGTH);
        NativeDecoder.label("process", hello.getProcess(), LABEL_LENGTH);
        NativeDecoder.labels(hello.getLabelsMap());
        if (hello.getSerializedSize() > MAX_HELLO_BYTES) {
            throw RegistryException.invalid("bytes", hello.getSerializedSize(), "<= " + MAX_HELLO_BYTES);
        }
    }

    /**
     * Takes over the client of the session that Hello names.
     *
     * @param then runs once the client's earlier stream has ended
     * @return null if Hello names no session, or one that has ended
     */
    @Nullable
    ConnectionBasedClient resume(ClientStream stream, Runnable then) {
        if (!mayTakeOver()) {
            return null;
        }
        return parts.clients().takeOver(hash(hello.getSession()), stream, info(), gracePeriodMs, then);
    }

    /**
     * Takes over the client of the session that Hello names from another server of the cluster.
     *
     * @return null if no other server has this session
     */
    @Nullable
    ConnectionBasedClient adopt(ClientStream stream) {
        if (!mayTakeOver()) {
            return null;
        }
        return parts.clients()
                .adopt(
                        hash(hello.getSession()),
                        stream,
                        info(),
                        parts.registry().nowMs(),
                        gracePeriodMs);
    }

    /**
     * Gives a client that has returned what it has registered with other servers of the cluster.
     *
     * @param done runs on any thread when this has taken effect; at once if there is nothing
     */
    void adoptRegistrations(ConnectionBasedClient client, Runnable done) {
        parts.clients().renumber(client, hello.getSessionNumber());
        List<RemoteClient> elsewhere = parts.clients().elsewhere().of(hash(hello.getSession()));
        AtomicInteger missing = new AtomicInteger(1 + elsewhere.size());
        Runnable isAdopted = () -> {
            if (missing.decrementAndGet() == 0) {
                done.run();
            }
        };
        elsewhere.forEach(former -> parts.registry().adopt(former, client, isAdopted));
        isAdopted.run();
    }

    /**
     * Completes when this server knows what the client may have seen on another server of the cluster; at once for a client that
     * has not been connected before.
     */
    CompletableFuture<Boolean> catchUp() {
        return hello.getWasConnected() ? parts.members().catchUp() : CompletableFuture.completedFuture(true);
    }

    /** This server may not know everything that the client has seen on another one. */
    void mayBeOlder() {
        mayBeOlder = true;
    }

    /** Whether the client comes from another server, and the welcome does not warn of older lists. */
    boolean promisesCurrentLists() {
        return hello.getWasConnected() && !mayBeOlder;
    }

    /** Whether the client asks for a session that it had. */
    boolean hasSession() {
        return !hello.getSession().isEmpty();
    }

    /** A Hello that arrives after a later one, for example after a pause of this server, must not take the client away. */
    private boolean mayTakeOver() {
        int number = hello.getSessionNumber();
        return hasSession() && (number == 0 || number >= parts.clients().highestNumber(hash(hello.getSession())));
    }

    long requestId() {
        return requestId;
    }

    /** A new client and the id of its session. The server sends the id once and keeps only its hash. */
    record NewClient(ConnectionBasedClient client, ByteString session) {}

    /**
     * Creates a client.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if there are too many
     */
    NewClient create(ClientStream stream) {
        ByteString session = ByteString.copyFrom(parts.clients().newSession());
        ConnectionBasedClient client = new ConnectionBasedClient(
                newId(), info(), parts.registry().nowMs(), hash(session), stream, gracePeriodMs);
        if (!parts.clients().open(client)) {
            throw parts.clients().tooMany(client.info().principal());
        }
        if (parts.onNewSession(hello.getSession(), session)) {
            // Subscribers keep its instances from before the restart, unless this server removes them.
            client.onReconnect(parts.registry().nowMs());
        }
        if (hasSession()) {
            parts.returning().onEarlierRun();
        }
        return new NewClient(client, session);
    }

    /** An unused id. A client restored from a snapshot may have one that looks new. */
    private String newId() {
        String id;
        do {
            id = caller.from() + '/' + parts.streams().nextSerial();
        } while (parts.clients().find(id) != null);
        return id;
    }

    /**
     * The hash covers the principal and the kind of client: another principal that has learned the session's id cannot
     * take it over, nor can a stream that would keep the registrations alive in another way.
     */
    private SessionHash hash(ByteString session) {
        ByteString owner =
                ByteString.copyFromUtf8(caller.principal().name() + '\0' + hello.getClientKindValue() + '\0');
        return SessionHash.of(owner.concat(session).toByteArray());
    }

    private ClientInfo info() {
        String sdk = (hello.getSdkName() + ' ' + hello.getSdkVersion()).trim();
        return new ClientInfo(
                        "native",
                        caller.from(),
                        caller.authenticatedName(),
                        hello.getApp(),
                        sdk,
                        hello.getLabelsMap(),
                        System.currentTimeMillis())
                .reporting(hello.getClientIp(), hello.getProcess());
    }

    /** Welcomes a new client. */
    ConnectSession welcome(NewClient created, Fanout fanout, GrpcOutboundStream out, ReplyWriter replies) {
        Welcome.Builder welcome = welcome(created.client(), out).setSession(created.session());
        return open(created.client(), welcome, fanout, out, replies);
    }

    /**
     * Welcomes a client that has returned. An IP_PORT client must register again to have this stream renew its leases.
     */
    ConnectSession welcomeBack(
            ConnectionBasedClient client, Fanout fanout, GrpcOutboundStream out, ReplyWriter replies) {
        Welcome.Builder welcome =
                welcome(client, out).setSession(hello.getSession()).setResumed(isConnectionBased());
        return open(client, welcome, fanout, out, replies);
    }

    private ConnectSession open(
            ConnectionBasedClient client,
            Welcome.Builder welcome,
            Fanout fanout,
            GrpcOutboundStream out,
            ReplyWriter replies) {
        boolean isChosen = hello.getGracePeriodIsFixed() || hello.getGracePeriodMs() != EvictionRule.DEFAULT_GRACE_MS;
        client.chosenGraceMs(isChosen ? (Long) gracePeriodMs : null);
        client.connection(out.connection());
        out.send(ServerMessage.newBuilder().setWelcome(welcome).build());
        replies.ok(requestId, 0);
        StreamRegistrations registrations = isConnectionBased()
                ? new StreamRegistrations.OwnedByStream(client)
                : new LeasedRegistrations(parts.registry(), parts.clients(), client, fanout.loop());
        NativeEncoder encoder = NativeEncoder.of(hello.getAcceptsParts() || hello.getSendsReceipts());
        Outbox outbox = fanout.open(client, encoder, out);
        StreamReceipts receipts = new StreamReceipts(out);
        if (hello.getSendsReceipts()) {
            outbox.confirmBy(receipts);
        }
        return new ConnectSession(parts, caller, client, registrations, outbox, encoder, replies, receipts, namespace);
    }

    private Welcome.Builder welcome(ConnectionBasedClient client, GrpcOutboundStream out) {
        HeartbeatLimits heartbeats = parts.registry().limits().heartbeats();
        ServerIdentity identity = parts.identity();
        return Welcome.newBuilder()
                .setMayBeOlder(mayBeOlder)
                .setClientId(client.id())
                .setSessionNumber(client.sessionNumber())
                .setServerId(identity.serverId())
                .setEpoch(parts.registry().epoch())
                .setHeartbeatIntervalMs(heartbeats.intervalMs())
                .setHeartbeatTimeoutMs(heartbeats.timeoutMs())
                .setDeleteTimeoutMs(heartbeats.deleteMs())
                .setStartupGraceMs(parts.startupGrace().remainingMs())
                .setProtocolVersion(PROTOCOL_VERSION)
                .setServerVersion(identity.version())
                .setGracePeriodMs(gracePeriodMs)
                .setAcceptsImplicitSubscriptions(parts.acceptsImplicitSubscriptions())
                .setReportsSecretsGrant(true)
                .setAcceptsMetadataViews(true)
                .addAllServers(parts.addresses().listForClient(out.port()));
    }
}
