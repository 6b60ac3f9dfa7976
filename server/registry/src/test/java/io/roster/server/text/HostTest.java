// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostTest {

    @ParameterizedTest
    @CsvSource({
        "2001:DB8::7, 2001:db8:0:0:0:0:0:7",
        "[[2001:0db8::7]], 2001:db8:0:0:0:0:0:7",
        "[fe80::1%no-such.9], fe80:0:0:0:0:0:0:1",
        "::ffff:a00:7, 10.0.0.7",
        "[10.0.0.7], 10.0.0.7",
        "10.0.0.07, 10.0.0.7",
        "DB.Example, db.example",
        "a%B, a%b",
        "fe80::1%eth0:80, fe80::1%eth0:80",
        "[], []",
        "'', ''"
    })
    void allSpellingsHaveOneCanonicalForm(String spelling, String canonical) {
        assertThat(Host.of(spelling)).hasToString(canonical).isEqualTo(Host.of(canonical));
    }

    @ParameterizedTest
    @CsvSource({"::10.0.0.7, 10.0.0.7", "localhost, 127.0.0.1", "::1, 127.0.0.1", "::, 0.0.0.0", "a%1, a%2"})
    void differentHostsStayDifferent(String one, String other) {
        assertThat(Host.same(one, other)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.7", "100.200.0.0", "db-1.example"})
    void anOrdinaryHostIsNotCopied(String host) {
        assertThat(Host.canonical(host)).isSameAs(host);
    }

    @ParameterizedTest
    @ValueSource(strings = {"::1", "[::1]", "[[::1]]", "[fe80::1%br-0]", "::FFFF:10.0.0.7", "[10.0.0.7]", "DB"})
    void aPrintedAddressCanBeTypedBack(String host) {
        String printed = Text.address(host, 80);
        Endpoint typed = Endpoint.parseLogged(printed);

        assertThat(printed).doesNotContain("[[");
        assertThat(typed).isNotNull();
        assertThat(Host.of(typed.host())).isEqualTo(Host.of(host));
    }
}
