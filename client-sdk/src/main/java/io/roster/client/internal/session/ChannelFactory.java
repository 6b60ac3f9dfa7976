// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.roster.client.internal.shared.HostResolver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Opens a gRPC channel to a server. The channel connects when it is first used. */
@FunctionalInterface
public interface ChannelFactory {
    /** Opens channels without encryption. */
    ChannelFactory PLAINTEXT = secured(InsecureChannelCredentials.create());

    /** The client detects a dead connection within the sum of both. gRPC does not ping more often than every 10 s. */
    long KEEP_ALIVE_MS = 10_000;

    long KEEP_ALIVE_TIMEOUT_MS = 5_000;

    int MAX_INBOUND_BYTES = 16 << 20;

    /** Opens TCP channels with credentials. Callbacks run on network threads, because all they do is post to the loop. */
    static ChannelFactory secured(ChannelCredentials credentials) {
        return address -> FrameLogs.hide(HostResolver.channelTo(address.host(), address.port(), credentials))
                .directExecutor()
                .disableRetry()
                // The clients of a name with several addresses spread over them.
                .defaultServiceConfig(Map.of(
                        "loadBalancingConfig", List.of(Map.of("pick_first", Map.of("shuffleAddressList", true)))))
                .maxInboundMessageSize(MAX_INBOUND_BYTES)
                .keepAliveTime(KEEP_ALIVE_MS, TimeUnit.MILLISECONDS)
                .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .build();
    }

    /** Does on another thread what the next {@link #open} needs and the loop must not wait for, such as reading files. */
    default CompletableFuture<?> prepare() {
        return CompletableFuture.completedFuture(null);
    }

    ManagedChannel open(ServerAddress address);
}
