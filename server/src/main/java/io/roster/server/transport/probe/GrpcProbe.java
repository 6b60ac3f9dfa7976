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
import io.roster.server.transport.netty.ConnectFailure;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Calls {@code grpc.health.v1.Health.Check} once, on a connection of its own. */
final class GrpcProbe implements StreamObserver<HealthCheckResponse> {

    /** EPIPE, as Netty's native transport and the JDK report it. */
    private static final Pattern BROKEN_PIPE = Pattern.compile("error\\(-32\\)|Broken pipe");

    private final Probe probe;
    private final ManagedChannel channel;
    private final @Nullable ProbeTls tls;

    private GrpcProbe(Probe probe, ManagedChannel channel, @Nullable ProbeTls tls) {
        this.probe = probe;
        this.channel = channel;
        this.tls = tls;
    }

    /**
     * Makes the call.
     *
     * @param connections creates the connection
     * @param tls null for plain text
     */
    static void start(Probe probe, NettyChannelBuilder connections, @Nullable ProbeTls tls) {
        NettyChannelBuilder secured = tls == null ? connections.usePlaintext() : connections.sslContext(tls);
        ManagedChannel channel = secured.directExecutor().disableRetry().build();
        HealthGrpc.newStub(channel)
                .withDeadlineAfter(probe.remainingMs(), TimeUnit.MILLISECONDS)
                .check(
                        HealthCheckRequest.newBuilder()
                                .setService(probe.check().target())
                                .build(),
                        new GrpcProbe(probe, channel, tls));
    }

    @Override
    public void onNext(HealthCheckResponse response) {
        ServingStatus status = response.getStatus();
        probe.end(status == ServingStatus.SERVING ? Outcome.PASSED : Outcome.FAILED, "status " + status);
    }

    @Override
    public void onError(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        if (tls != null) {
            tls.onFailure(status.getCause());
            if (isClosedByInstance(status)) {
                tls.onClosed();
            }
        }
        switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> probe.endLate();
            case UNIMPLEMENTED -> probe.end(Outcome.FAILED, "the instance does not implement grpc.health.v1.Health");
            case NOT_FOUND -> probe.end(Outcome.FAILED, "the instance does not know this service");
            case UNAVAILABLE -> {
                if (status.getCause() instanceof IOException unconnected) {
                    probe.endUnconnected(unconnected);
                } else {
                    probe.end(Outcome.FAILED, "the instance does not speak gRPC");
                }
            }
            default -> probe.end(Outcome.FAILED, "gRPC status " + status.getCode());
        }
        channel.shutdownNow();
    }

    /** Whether the connection was open, and has ended without a response. */
    private static boolean isClosedByInstance(Status status) {
        Throwable cause = status.getCause();
        if (cause == null) {
            // A closed connection has the same code as an error of the instance, so the description decides.
            return status.getCode() == Status.Code.UNAVAILABLE
                    && String.valueOf(status.getDescription()).startsWith("Network closed");
        }
        return cause instanceof ClosedChannelException
                || cause instanceof SSLException
                || ConnectFailure.of(cause) == ConnectFailure.RESET
                || BROKEN_PIPE.matcher(String.valueOf(cause.getMessage())).find();
    }

    @Override
    public void onCompleted() {
        channel.shutdownNow();
    }
}
