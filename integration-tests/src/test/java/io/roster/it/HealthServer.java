// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.services.HealthStatusManager;
import io.roster.client.Instance;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A stock gRPC server that counts its calls. */
final class HealthServer implements AutoCloseable {

    private final AtomicLong calls = new AtomicLong();
    private final Server server;

    HealthServer() throws IOException {
        server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new HealthStatusManager().getHealthService())
                .intercept(new ServerInterceptor() {
                    @Override
                    public <Q, A> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                        calls.incrementAndGet();
                        return next.startCall(call, headers);
                    }
                })
                .build()
                .start();
    }

    /** An instance with the address of this server. */
    Instance.Builder instance() {
        return Instance.builder("127.0.0.1", server.getPort());
    }

    long calls() {
        return calls.get();
    }

    /** Opens a channel, as any gRPC program does. */
    static ManagedChannel channel(String target) {
        return Grpc.newChannelBuilder(target, InsecureChannelCredentials.create())
                .build();
    }

    /** Calls one of these servers. */
    static void call(ManagedChannel channel) {
        var unused = HealthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Timeouts.PROCESS.toMillis(), TimeUnit.MILLISECONDS)
                .check(HealthCheckRequest.getDefaultInstance());
    }

    /** Ends the running calls and then the server. */
    void stop() throws InterruptedException {
        assertThat(server.shutdown().awaitTermination(30, TimeUnit.SECONDS)).isTrue();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
