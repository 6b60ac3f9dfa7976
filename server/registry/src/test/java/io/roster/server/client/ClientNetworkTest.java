// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientNetworkTest {

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, 10.0.0.1",
        "2001:db8:1:2:3:4:5:6, 2001:db8:1:2:0:0:0:0",
        "::ffff:10.0.0.1, 10.0.0.1",
        "fe80:0:0:0:1:2:3:4%1, fe80:0:0:0:0:0:0:0",
        "local, local",
        "a:b, a:b"
    })
    void anIpv6AddressStandsForItsNetwork(String host, String network) {
        assertThat(ClientNetwork.of(host)).isEqualTo(network);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1:80, 10.0.0.1",
        "10.0.0.1, 10.0.0.1",
        "2001:db8:1:2:3:4:5:6:80, 2001:db8:1:2:0:0:0:0",
        "2001:db8:1:2:3:4:5:6, 2001:db8:1:2:0:0:0:0",
        "local, local"
    })
    void linesAreMarkedWithTheNetworkOfThePeer(String peer, String network) {
        assertThat(ClientNetwork.logMarker(peer).getName()).isEqualTo(network);
    }
}
