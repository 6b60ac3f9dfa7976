// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.grpc.Attributes;
import io.grpc.ServerTransportFilter;
import io.roster.server.client.CloseReason;
import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import io.roster.server.transport.grpc.GrpcConnection;
import io.roster.server.transport.grpc.PeerAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP/2 connection, which is one client in Nacos. The requests contain no client id: the server assigns a unary
 * call to the client whose stream uses the same connection. Thread: any.
 */
final class NacosConnection {

    private static final Attributes.Key<NacosConnection> KEY = Attributes.Key.create("nacos-connection");

    private final GrpcConnection transport;

    /** Null until the first call of a Nacos client: the connections of other clients need no memory for it. */
    private @Nullable Identity identity;

    /** Null unless the client has sent a ServerCheckRequest. Ends with the handshake. */
    private @Nullable ConnectionStart checked;

    private @Nullable NacosSession session;

    /** That of the last session, which it outlasts. */
    private @Nullable ClientMove move;

    /** The memory of the session's stream, until an account is charged for it. */
    private volatile Budget.@Nullable Reservation anonymousStream;

    private boolean hasEnded;

    private NacosConnection(GrpcConnection transport) {
        this.transport = transport;
    }

    /**
     * The client of a connection.
     *
     * @param id the id that the server has assigned
     * @param anonymous the caller of every request while authentication is off
     */
    private record Identity(PeerAddress peer, String id, Caller anonymous) {

        static Identity of(PeerAddress peer) {
            return new Identity(
                    peer,
                    System.currentTimeMillis() + "_" + peer.address().replace(':', '_'),
                    new Caller(Principal.UNRESTRICTED, peer.address()));
        }
    }

    /** Creates a connection for each transport of the gRPC port and ends it with its transport. */
    static final class Filter extends ServerTransportFilter {

        @Override
        public Attributes transportReady(Attributes transport) {
            return transport.toBuilder()
                    .set(KEY, new NacosConnection(GrpcConnection.of(transport)))
                    .build();
        }

        /**
         * Ends the connection.
         *
         * @param transport null if the transport has ended before it was ready, as those of port scanners do
         */
        @Override
        public void transportTerminated(@Nullable Attributes transport) {
            NacosConnection connection = transport == null ? null : transport.get(KEY);
            if (connection != null) {
                connection.end();
            }
        }
    }

    /** The connection of a call. */
    static NacosConnection of(Attributes call) {
        NacosConnection connection = call.get(KEY);
        if (connection == null) {
            throw new IllegalStateException("a call without a connection (expected: the endpoint has the filter)");
        }
        connection.identify(call);
        return connection;
    }

    private synchronized void identify(Attributes call) {
        if (identity == null) {
            identity = Identity.of(PeerAddress.of(call));
        }
    }

    private synchronized Identity identity() {
        return Objects.requireNonNull(identity, "a call has identified the connection");
    }

    /** The id that the server has assigned to the connection. */
    String id() {
        return identity().id();
    }

    /** The caller of every request while authentication is off. */
    Caller anonymous() {
        return identity().anonymous();
    }

    /** The Go client shuts down by closing its connection, without ending its stream. */
    boolean isClosedByClient() {
        return transport.isClosedByClient();
    }

    PeerAddress peer() {
        return identity().peer();
    }

    /** The session of the client that has set the connection up, or null. */
    synchronized @Nullable NacosSession session() {
        return session;
    }

    /** Null before the first session. */
    synchronized @Nullable ClientMove move() {
        return move;
    }

    /** The client has sent a ServerCheckRequest; false unless that is the start of the connection. */
    synchronized boolean check(ConnectionStart start) {
        if (hasEnded || session != null || checked != null) {
            return false;
        }
        checked = start;
        return true;
    }

    /**
     * Sets the session.
     *
     * @param stream the memory of its stream
     * @return false if the connection has ended or has a session
     */
    synchronized boolean open(NacosSession newSession, Budget.Reservation stream) {
        if (hasEnded || session != null) {
            return false;
        }
        session = newSession;
        anonymousStream = stream;
        move = newSession.move();
        endCheck();
        return true;
    }

    /**
     * Charges the account of a request for the connection and its stream, unless another one was first.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if the account has no room for the connection
     */
    void admit(String account) {
        transport.charge().admit(account);
        Budget.Reservation stream = anonymousStream;
        if (stream != null) {
            anonymousStream = null;
            stream.moveTo(account);
        }
    }

    private synchronized void endCheck() {
        if (checked != null) {
            checked.end();
        }
    }

    /** A session has ended; the connection may continue. */
    synchronized void close(NacosSession ended) {
        session = session == ended ? null : session;
    }

    /** Closes the TCP connection, unless the client has set up another session on it. */
    void closeIfUnused() {
        if (session() == null) {
            transport.closeGracefully();
        }
    }

    private void end() {
        NacosSession last;
        synchronized (this) {
            hasEnded = true;
            last = session;
            endCheck();
        }
        if (last != null) {
            last.end(CloseReason.LOST, "its connection ended");
        }
    }
}
