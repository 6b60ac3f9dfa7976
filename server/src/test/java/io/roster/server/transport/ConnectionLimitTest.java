// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

/** The limits for connections per address and in total. */
class ConnectionLimitTest {

    private static final InetAddress GATEWAY = address(1);
    private static final InetAddress WORKER = address(2);

    private final ConnectionLimit limit = new ConnectionLimit("max-connections", 3, 2, () -> 0);

    private static InetAddress address(int last) {
        try {
            return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Test
    void connectionsAreLimitedPerAddressAndInTotal() {
        assertThat(limit.enter(GATEWAY, () -> false)).isTrue();
        assertThat(limit.enter(GATEWAY, () -> false)).isTrue();
        assertThat(limit.enter(GATEWAY, () -> false))
                .as("third connection of one address")
                .isFalse();
        limit.leave(GATEWAY);
        assertThat(limit.enter(WORKER, () -> false)).isTrue();
        assertThat(limit.enter(WORKER, () -> false))
                .as("fourth connection in total")
                .isFalse();
        limit.leave(WORKER);
        assertThat(limit.count()).isEqualTo(3);
    }

    @Test
    void aClosedConnectionMakesRoomForAnother() {
        for (int i = 0; i < 100; i++) {
            assertThat(limit.enter(GATEWAY, () -> false)).isTrue();
            assertThat(limit.enter(GATEWAY, () -> false)).isTrue();
            assertThat(limit.enter(WORKER, () -> false)).isTrue();
            limit.leave(GATEWAY);
            limit.leave(WORKER);
            limit.leave(GATEWAY);
            assertThat(limit.count()).isZero();
        }
    }
}
