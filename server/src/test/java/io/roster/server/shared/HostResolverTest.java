// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class HostResolverTest {
    @Test
    void aChannelToAResolvedAddressKeepsANameWithAnUnderscore() throws Exception {
        InetAddress named = InetAddress.getByAddress("shop_pay", new byte[] {127, 0, 0, 1});
        ManagedChannel channel = HostResolver.channelTo(new InetSocketAddress(named, 1))
                .usePlaintext()
                .build();

        assertThat(channel.shutdownNow().authority()).isEqualTo("shop_pay");
    }
}
