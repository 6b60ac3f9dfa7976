// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.client.RosterException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ServerAddressTest {
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:9848", "registry.example:1", "[::1]:65535"})
    void anAddressIsParsedAndPrinted(String text) {
        assertThat(ServerAddress.parse(text)).hasToString(text);
    }

    @ParameterizedTest
    @CsvSource({
        "registry,registry:8848",
        "http://registry:1/,registry:1",
        "https://registry,registry:443",
        "http://[::1]:8848/nacos,[::1]:8848"
    })
    void aUrlOrAHostIsAnAddress(String text, String address) {
        assertThat(ServerAddress.parse(text)).hasToString(address);
    }

    @Test
    void theHostOfAnIpv6AddressHasNoBrackets() {
        assertThat(ServerAddress.parse("[::1]:9848").host()).isEqualTo("::1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "ftp://a:1",
                "http://a:1/path",
                "http://user@a:1",
                ":9848",
                "localhost:",
                "localhost:0",
                "localhost:65536",
                "::1:9848",
                "a:b"
            })
    void anInvalidAddressIsRefused(String text) {
        assertThatThrownBy(() -> ServerAddress.parse(text))
                .isInstanceOf(RosterException.class)
                .hasMessageContaining("server: " + text + " (expected: host:port");
    }
}
