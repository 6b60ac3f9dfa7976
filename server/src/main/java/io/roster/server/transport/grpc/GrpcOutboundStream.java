// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.roster.server.client.ClientConnection;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.OutboundStream;
import io.roster.server.transport.ResponseSize;
import io.roster.server.transport.UnreadResponses;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/**
 * The sending side of one gRPC call, with backpressure: while a client does not read its responses, the server does not
 * read its requests. This bounds the number of waiting responses. Confined to the stream's loop.
 */
public final class GrpcOutboundStream implements OutboundStream {

    /** Maximum number of requests that the server reads before the client has read the responses. */
    private static final int WINDOW = 64;

    private final ServerCall<?, Object> call;
    private final Consumer<String> onDisconnected;
    private final GrpcConnection connection;
    private final Runnable onRoom;
    private boolean closed;
    private boolean isPaused;

    /** Whether {@link #onRoom} will be called. */
    private boolean isWaitingForRoom;

    /** The bytes of long messages that the client has not read. */
    private int unread;

    /** The number of messages that were handled since the last request for messages. */
    private int handled;

    /**
     * @param onDisconnected called with the reason when the call was ended because the client does not read
     * @param onRoom called on any thread when there may be memory for a long message again; must return at once
     */
    GrpcOutboundStream(ServerCall<?, Object> call, Consumer<String> onDisconnected, Runnable onRoom) {
        this.call = call;
        this.onDisconnected = onDisconnected;
        this.onRoom = onRoom;
        this.connection = GrpcConnection.of(call.getAttributes());
        // Larger amounts of unread messages are counted, and a stream reports only that it is no longer ready.
        call.setOnReadyThreshold(UnreadResponses.SMALL_BYTES);
    }

    public ClientConnection connection() {
        return connection;
    }

    /** The port to which the client has connected; 0 if there is none. */
    public int port() {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR) instanceof InetSocketAddress local
                ? local.getPort()
                : 0;
    }

    /** Opens both directions. */
    void open() {
        // gRPC ignores this for a client that does not announce the encoding.
        call.setCompression(SharedGzip.ENCODING);
        call.setMessageCompression(false);
        call.sendHeaders(new Metadata());
        call.request(WINDOW);
    }

    @Override
    public boolean isReady() {
        return !closed && call.isReady();
    }

    @Override
    public boolean hasRoomFor(Object message) {
        int size = UnaryCallLimiter.size(message);
        if (size <= UnreadResponses.SMALL_BYTES || connection.responses().hasRoom(size)) {
            return true;
        }
        if (!isWaitingForRoom) {
            isWaitingForRoom = true;
            connection.responses().whenRoom(size, onRoom);
        }
        return false;
    }

    /** The error for a long message if {@link #hasRoomFor} is false. */
    public RegistryException refusal() {
        return connection.responses().refusal();
    }

    @Override
    public void send(Object message) {
        if (closed) {
            return;
        }
        int size = UnaryCallLimiter.size(message);
        // Writing it takes long, and other loops must not find the same room meanwhile.
        boolean isCountedFirst = size > ResponseSize.SHARED_BYTES;
        if (isCountedFirst) {
            count(size);
        }
        if (message instanceof EncodedMessage encoded) {
            for (EncodedMessage part = encoded; part != null; part = part.next()) {
                sendPart(part);
            }
        } else {
            call.sendMessage(message);
        }
        if (isCountedFirst) {
            onProgress();
        } else if (size > UnreadResponses.SMALL_BYTES && !call.isReady()) {
            count(size);
        }
    }

    private void count(int bytes) {
        unread += bytes;
        connection.responses().add(bytes);
    }

    private void sendPart(EncodedMessage part) {
        if (part.use()) {
            call.setMessageCompression(true);
            call.sendMessage(part);
            call.setMessageCompression(false);
        } else {
            call.sendMessage(part);
        }
    }

    /** There may be memory for long messages again. */
    void onRoom() {
        isWaitingForRoom = false;
    }

    /** Lets others use the memory that this stream did not need. */
    void passRoomOn() {
        connection.responses().passRoomOn();
    }

    /** The client has read. */
    void onProgress() {
        if (unread > 0 && call.isReady()) {
            releaseUnread();
        }
    }

    /** The client has read all messages, or the call is over. */
    void releaseUnread() {
        int held = unread;
        unread = 0;
        if (held > 0) {
            connection.responses().remove(held);
        }
    }

    /** Closes the call; the client receives the status when it reads again. */
    @Override
    public void disconnect(String reason) {
        close(Status.RESOURCE_EXHAUSTED.withDescription(reason));
        onDisconnected.accept(reason);
    }

    /**
     * Marks one message of the client as handled. The next one is requested now, or when the client reads its
     * responses.
     */
    public void handled() {
        handled++;
        if (isReady()) {
            requestMore();
        }
    }

    /** Requests as many messages as were handled. */
    void requestMore() {
        if (handled > 0 && !closed && !isPaused) {
            // Reset first: messages that have arrived already may be handled within the call.
            int more = handled;
            handled = 0;
            call.request(more);
        }
    }

    /** Requests no more messages until {@link #resume}. Those that were requested before still arrive. */
    void pause() {
        isPaused = true;
    }

    void resume() {
        isPaused = false;
        if (isReady()) {
            requestMore();
        }
    }

    /** Ends the call. Calling it again has no effect. */
    public void close(Status status) {
        if (!closed) {
            closed = true;
            call.close(status, new Metadata());
        }
    }

    /** Ends the call with a status and its details. Calling it again has no effect. */
    public void close(RegistryException refusal) {
        if (!closed) {
            closed = true;
            GrpcErrors.close(call, refusal);
        }
    }

    /** Marks the call as closed, because it was cancelled. */
    void broken() {
        closed = true;
    }

    public boolean isClosed() {
        return closed;
    }
}
