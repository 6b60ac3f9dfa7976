// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointTest {

    @ParameterizedTest
    @CsvSource({
        "roster-0.roster,'',roster-0.roster,-1,''",
        "[::1]:80,'',::1,80,''",
        "HTTPS://a:1/ui/#/services,https,a,1,/ui/#/services",
        "dns:///a:2,dns,a,2,''"
    })
    void anAddressIsSplit(String typed, String scheme, String host, int port, String path) {
        assertThat(Endpoint.parse(typed)).isEqualTo(new Endpoint(scheme, host, port, path));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "a:", "a:0", "a:65536", "fd00::1:80", "a b:1", "http://a:1", "a:1/b"})
    void aMemberNeedsExactlyAHostAndAPort(String typed) {
        assertThat(Endpoint.parseHostPort(typed)).isNull();
    }
}
