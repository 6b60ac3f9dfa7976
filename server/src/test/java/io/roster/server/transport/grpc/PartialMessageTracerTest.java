// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.UnreadResponses;
import io.roster.server.transport.netty.NewConnections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The memory for requests, counted as gRPC reports their bytes. */
class PartialMessageTracerTest {

    private static final int MIB = 1 << 20;

    private final PartialMessageBudget budget = new PartialMessageBudget(100 * MIB, UnreadResponses.unlimited());
    private final PartialMessageTracer tracers = new PartialMessageTracer(budget);
    private Attributes connection = new GrpcConnection.Filter(
                    UnreadResponses.unlimited(), new NewConnections(), new KeepAlive(List.of()))
            .transportReady(Attributes.EMPTY);

    private ServerStreamTracer call(MethodDescriptor<?, ?> method) {
        ServerStreamTracer call = tracers.newServerStreamTracer(method.getFullMethodName(), new Metadata());
        call.serverCallStarted(new ServerStreamTracer.ServerCallInfo<Object, Object>() {
            @Override
            @SuppressWarnings("unchecked")
            public MethodDescriptor<Object, Object> getMethodDescriptor() {
                return (MethodDescriptor<Object, Object>) method;
            }

            @Override
            public Attributes getAttributes() {
                return connection;
            }

            @Override
            public String getAuthority() {
                return "test";
            }
        });
        return call;
    }

    @Test
    void aUnaryRequestAndItsDecodedFormCountUntilTheCallHasEnded() {
        GrpcConnection.onAuthorized(connection, "shop");
        ServerStreamTracer call = call(RegistryGrpc.getRegisterInstanceMethod());
        call.inboundWireSize(MIB);
        call.inboundMessageRead(1, MIB, MIB);
        call.inboundUncompressedSize(MIB);
        assertThat(budget.usedBytes()).isEqualTo(3 * MIB);
        call.streamClosed(Status.OK);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void aMessageOfAStreamCountsUntilItIsComplete() {
        ServerStreamTracer call = call(RegistryGrpc.getConnectMethod());
        call.inboundWireSize(MIB);
        assertThat(budget.usedBytes()).isEqualTo(MIB);
        call.inboundMessageRead(1, MIB, MIB);
        call.inboundUncompressedSize(MIB);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void unknownCallersShareAPartOfTheMemory() {
        ServerStreamTracer first = call(RegistryGrpc.getRegisterInstanceMethod());
        ServerStreamTracer second = call(RegistryGrpc.getRegisterInstanceMethod());
        first.inboundWireSize(10 * MIB);
        assertThatThrownBy(() -> second.inboundWireSize(10 * MIB))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("too many large requests without known credentials");
        second.inboundWireSize(PartialMessageBudget.SMALL_BYTES);
        GrpcConnection.onAuthorized(connection, "shop");
        second.inboundWireSize(10 * MIB);
        first.streamClosed(Status.OK);
        second.streamClosed(Status.OK);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void aLongMessageOfAnUnknownCallerMustArriveInTime() {
        for (boolean isComplete : new boolean[] {true, false}) {
            EmbeddedChannel channel = new EmbeddedChannel();
            connection = Attributes.newBuilder()
                    .set(
                            GrpcConnection.KEY,
                            new GrpcConnection(UnreadResponses.unlimited(), new NewConnections(), channel))
                    .build();
            ServerStreamTracer call = call(RegistryGrpc.getRegisterInstanceMethod());
            call.inboundWireSize(MIB);
            if (isComplete) {
                call.inboundMessageRead(1, MIB, MIB);
            }
            channel.advanceTimeBy(1, TimeUnit.MINUTES);
            channel.runScheduledPendingTasks();
            channel.runPendingTasks();
            assertThat(channel.isOpen()).isEqualTo(isComplete);
        }
    }

    @Test
    void aCompressedRequestIsOnlyInflatedForKnownCallers() {
        ServerStreamTracer call = call(RegistryGrpc.getRegisterInstanceMethod());
        call.inboundWireSize(1_000);
        call.inboundMessageRead(1, 1_000, -1);
        call.inboundUncompressedSize(PartialMessageBudget.PUBLIC_BYTES);
        assertThatThrownBy(() -> call.inboundUncompressedSize(1)).isInstanceOf(RegistryException.class);
        GrpcConnection.onAuthorized(connection, "shop");
        call.inboundUncompressedSize(MIB);
        assertThat(budget.usedBytes()).isEqualTo(3L * (PartialMessageBudget.PUBLIC_BYTES + 1 + MIB));
        assertThatThrownBy(() -> call.inboundUncompressedSize(100 * MIB))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("max-partial-message-bytes");
    }
}
