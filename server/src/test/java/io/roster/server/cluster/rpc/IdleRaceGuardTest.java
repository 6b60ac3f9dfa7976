// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.roster.proto.cluster.v1.DurableLogGrpc;
import io.roster.proto.cluster.v1.LogCall;
import org.junit.jupiter.api.Test;

class IdleRaceGuardTest {

    /** A channel that has lost the race. With a real one, that window is a few instructions long. */
    private static final class IdleChannel extends Channel {

        @Override
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            return new ForwardingClientCall<>() {
                @Override
                protected ClientCall<Q, A> delegate() {
                    throw new IllegalStateException("Resolution is pending");
                }
            };
        }

        @Override
        public String authority() {
            return "member";
        }
    }

    @Test
    void aCallThatLosesTheRaceFailsLikeOneToAnUnreachableMember() {
        Channel channel = ClientInterceptors.intercept(new IdleChannel(), new IdleRaceGuard());

        assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(() -> DurableLogGrpc.newBlockingStub(channel).call(LogCall.getDefaultInstance()))
                .withMessageStartingWith("UNAVAILABLE");
    }
}
