// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class PrivateRegistryTest {
    @Test
    void onlyItsOwnConnectionIsServed() throws IOException {
        try (PrivateRegistry registry = new PrivateRegistry()) {
            ManagedChannel own = registry.connect();
            ManagedChannel other = NettyChannelBuilder.forAddress(registry.address)
                    .usePlaintext()
                    .build();
            try {
                assertThat(health(own)).isEqualTo(ServingStatus.SERVING);
                assertThatThrownBy(() -> health(other)).isInstanceOf(StatusRuntimeException.class);
                assertThat(health(own)).isEqualTo(ServingStatus.SERVING);
            } finally {
                own.shutdownNow();
                other.shutdownNow();
            }
        }
    }

    private static ServingStatus health(ManagedChannel channel) {
        return HealthGrpc.newBlockingStub(channel)
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus();
    }
}
