// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.HealthCheck;
import java.util.List;
import javax.net.ssl.SNIHostName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Registered hosts that a test cannot connect to. */
class AuthorityTest {

    @ParameterizedTest
    @CsvSource({
        "shop.test, shop.test:443, shop.test",
        "Shop.Test., Shop.Test.:443, shop.test",
        "bücher.test, xn--bcher-kva.test:443, xn--bcher-kva.test",
        "shop_web, shop_web:443, ''",
        "127.1, 127.1:443, ''",
        "::1, [::1]:443, ''",
        "[::1], [::1]:443, ''",
        "fe80::1%eth0, [fe80::1]:443, ''"
    })
    void aRegisteredHostGivesTheHeaderAndTheServerName(String registered, String header, String serverName) {
        Authority authority = Authority.of(registered, 443, HealthCheck.parse("check", "https:/"));
        assertThat(authority.text()).isEqualTo(header);
        assertThat(authority.serverNames())
                .isEqualTo(serverName.isEmpty() ? List.of() : List.of(new SNIHostName(serverName)));
    }
}
