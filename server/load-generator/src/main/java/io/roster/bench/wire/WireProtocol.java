// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A protocol between the clients and the server: opens connections and encodes requests. Stateless. Thread: any. */
public interface WireProtocol {

    /** The value of the option {@code --wire}. */
    String name();

    /** The difference between a server's gRPC port and its main port. */
    int GRPC_OFFSET = 1_000;

    /**
     * The maximum number of outstanding requests of a client. Each has a slot from 1 to this number, which fits in
     * one byte of a varint.
     */
    int MAX_SLOTS = 127;

    /** The difference between the port for this protocol and the server's main port. */
    int portOffset();

    /** The maximum number of outstanding requests of one client. */
    int depth();

    /** Whether a reply contains the slot of its request. */
    boolean hasSlots();

    /** Whether the server sends pushes. */
    boolean hasPushes();

    /** Whether the server sends differences instead of full lists. */
    boolean hasDiffs();

    /** Opens a transport. Requests that are sent before it is connected wait. */
    ClientTransport connect(ConnectionFactory factory, TransportListener listener);

    /** The kind of a request, by which the ceiling server finds the recorded response; never 0. */
    int kindOf(byte[] request);

    /**
     * The same protocol for recording: its replies contain all that the ceiling server must send, even what the clients of
     * a measurement ignore.
     */
    default WireProtocol forRecording() {
        return this;
    }

    /** The handshake, which must be the first request. */
    byte[] hello(Lifetime lifetime);

    /** The handshake of a client that promises to confirm its lists. */
    default byte[] confirmingHello() {
        return hello(Lifetime.CONNECTION);
    }

    /** Registers one instance. */
    byte[] register(String service, Address instance, String version);

    /** Changes the metadata of an instance that the client has registered. */
    default byte[] change(String service, Address instance, String version) {
        return register(service, instance, version);
    }

    /** Registers many instances of one service, with a single request if the protocol supports it. */
    List<byte[]> registerAll(String service, List<Address> instances, String version);

    /** Whether the clients can use {@link #registerPersistent} and {@link #publish}. */
    default boolean hasDurableWrites() {
        return false;
    }

    /** Registers an instance that stays when its client is gone, without a health check if the server allows it. */
    default byte[] registerPersistent(String service, Address instance, String version) {
        throw new UnsupportedOperationException("no persistent instances with " + name());
    }

    /**
     * Publishes a configuration.
     *
     * @param content letters and digits
     */
    default byte[] publish(String name, String content) {
        throw new UnsupportedOperationException("no configurations with " + name());
    }

    /** Deregisters one instance. */
    byte[] deregister(String service, Address instance);

    /** A heartbeat for one instance, or for all registrations of the client if the protocol works that way. */
    byte[] heartbeat(String service, Address instance);

    /** Subscribes to a service's list and its changes. */
    byte[] subscribe(String service);

    /**
     * Subscribes to the changes after a list that the client already has. A protocol that does not support this
     * requests the full list.
     */
    byte[] resume(String service, long epoch, long revision);

    /** Queries a service's list once. */
    byte[] query(String service);

    /** Whether a reply reports success. */
    boolean isSuccess(byte[] reply);

    /** The error in a reply, for messages. */
    String describe(byte[] reply);

    /** The revision in a reply, or 0 if the protocol has no revisions. */
    long revision(byte[] reply);

    /** Decodes the list or difference in a push or in the reply to a query. Null if the message contains none. */
    @Nullable
    ListUpdate decodeList(byte[] message);
}
