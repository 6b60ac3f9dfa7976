// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientHostsTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.7, 10.0.0.7",
        "[2001:db8::7%eth9], 2001:db8:0:0:0:0:0:7",
        "::ffff:10.9.0.1, ''",
        "127.0.1.1, ''",
        "::1, ''",
        "0.0.0.0, ''",
        "web-1, ''",
        "'', ''"
    })
    void onlyAUsableOtherAddressCountsAsReported(String report, String expected) {
        assertThat(ClientHosts.of("10.9.0.1", report).reported()).isEqualTo(expected);
    }
}
