// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrustedProxiesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.1.0.7                         | 127.1.0.7
            127.6.6.6, 127.1.0.7, 127.2.0.2   | 127.1.0.7
            127.6.6.6; 127.1.0.7              | 127.1.0.7
            127.2.0.3, 127.2.0.2              | 127.2.0.3
            127.1.0.7:4711                    | 127.1.0.7
            ::ffff:127.1.0.7, ::1             | 127.1.0.7
            [2001:db8::7]:4711                | 2001:db8::7
            2001:db8::7                       | 2001:db8::7
            127.6.6.6, unknown                | 127.2.0.1
            localhost                         | 127.2.0.1
            ''                                | 127.1.0.9
            """)
    void theClientIsTheRightmostUntrustedHop(String lines, String expected) {
        TrustedProxies proxies = Objects.requireNonNull(TrustedProxies.parse("127.2.0.0/24, ::1"));

        InetSocketAddress client = proxies.clientOf(
                new InetSocketAddress("127.2.0.1", 5),
                name -> name.equals("x-real-ip") ? List.of("127.1.0.9") : List.of(lines.split(";", -1)));

        assertThat(client).isEqualTo(new InetSocketAddress(expected, 5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "localhost", "127.0.0.0/33"})
    void onlyNetworksCanBeTrusted(String setting) {
        assertThatThrownBy(() -> RosterServer.builder()
                        .port(0)
                        .set(Setting.TRUSTED_PROXIES, setting)
                        .start())
                .hasMessageContainingAll("trusted-proxies", setting);
    }
}
