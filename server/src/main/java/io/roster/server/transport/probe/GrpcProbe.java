// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.probe;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.roster.server.health.probe.ProbeResult.Outcome;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/** Calls {@code grpc.health.v1.Health.Check} once, on a connection of its own. */
final class GrpcProbe implements StreamObserver<HealthCheckResponse> {

    private final Probe probe;
    private final ManagedChannel channel;

    private GrpcProbe(Probe probe, ManagedChannel channel) {
        this.probe = probe;
        this.channel = channel;
    }

    /**
     * Makes the call.
     *
     * @param connections creates the connection
     */
    static void start(Probe probe, NettyChannelBuilder connections) {
        ManagedChannel channel = connections.directExecutor().disableRetry().build();
        HealthGrpc.newStub(channel)
                .withDeadlineAfter(probe.remainingMs(), TimeUnit.MILLISECONDS)
                .check(
                        HealthCheckRequest.newBuilder()
                                .setService(probe.check().target())
                                .build(),
                        new GrpcProbe(probe, channel));
    }

    @Override
    public void onNext(HealthCheckResponse response) {
        ServingStatus status = response.getStatus();
        probe.end(status == ServingStatus.SERVING ? Outcome.PASSED : Outcome.FAILED, "status " + status);
    }

    @Override
    public void onError(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> probe.endLate();
            case UNIMPLEMENTED -> probe.end(Outcome.FAILED, "the instance does not implement grpc.health.v1.Health");
            case NOT_FOUND -> probe.end(Outcome.FAILED, "the instance does not know this service");
            case UNAVAILABLE -> {
                if (status.getCause() instanceof SSLException) {
                    // Its message may contain what the instance has sent.
                    probe.end(Outcome.FAILED, "the TLS handshake failed");
                } else if (status.getCause() instanceof IOException unconnected) {
                    probe.endUnconnected(unconnected);
                } else {
                    probe.end(Outcome.FAILED, "the instance does not speak gRPC");
                }
            }
            default -> probe.end(Outcome.FAILED, "gRPC status " + status.getCode());
        }
        channel.shutdownNow();
    }

    @Override
    public void onCompleted() {
        channel.shutdownNow();
    }
}
