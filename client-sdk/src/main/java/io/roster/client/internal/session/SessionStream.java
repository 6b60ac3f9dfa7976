// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.roster.client.internal.loop.EventLoop;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC stream of a session. It posts received messages to the loop and requests more only as the loop handles them. gRPC
 * calls the callbacks on network threads; all other methods are loop only.
 */
final class SessionStream implements ClientResponseObserver<ClientMessage, ServerMessage> {
    /** Received messages that wait for the loop: enough to keep it busy, and a limit for its queue. */
    private static final int WINDOW = 64;

    private final EventLoop loop;
    private final Consumer<ServerMessage> onMessage;
    private final Consumer<Throwable> onFailure;
    private final Runnable onCompleted;
    private @Nullable ClientCallStreamObserver<ClientMessage> requests;

    SessionStream(
            EventLoop loop, Consumer<ServerMessage> onMessage, Consumer<Throwable> onFailure, Runnable onCompleted) {
        this.loop = loop;
        this.onMessage = onMessage;
        this.onFailure = onFailure;
        this.onCompleted = onCompleted;
    }

    void open(RegistryGrpc.RegistryStub server) {
        server.connect(this);
    }

    void send(ClientMessage message) {
        requests().onNext(message);
    }

    void halfClose() {
        requests().onCompleted();
    }

    /** Ends the stream at once. No effect if it has ended or was never opened. */
    void cancel(String cause) {
        if (requests != null) {
            requests.cancel(cause, null);
        }
    }

    /** Called by gRPC within {@link #open}. */
    @Override
    public void beforeStart(ClientCallStreamObserver<ClientMessage> stream) {
        requests = stream;
        stream.disableAutoRequestWithInitial(WINDOW);
    }

    @Override
    public void onNext(ServerMessage message) {
        loop.execute(() -> {
            onMessage.accept(message);
            requests().request(1);
        });
    }

    @Override
    public void onError(Throwable failure) {
        loop.execute(() -> onFailure.accept(failure));
    }

    @Override
    public void onCompleted() {
        loop.execute(onCompleted);
    }

    private ClientCallStreamObserver<ClientMessage> requests() {
        if (requests == null) {
            throw new IllegalStateException("the stream is not open");
        }
        return requests;
    }
}
