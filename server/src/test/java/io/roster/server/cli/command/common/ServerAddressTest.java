// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The values of {@code --server}. */
class ServerAddressTest {

    @ParameterizedTest
    @CsvSource({
        "host, host:8848",
        "dns:///host:1, host:1",
        "http://host, 'http://host:8848 (the default port; for port 80, write :80)'",
        "http://host:80/, http://host:80",
        "https://host/ui, https://host:443",
        "https://host/gui/, https://host:443/gui",
        "https://[::1]/a/b/ui/#/services?search=a, https://[::1]:443/a/b",
        "host:1/registry/ui/index.html, host:1/registry"
    })
    void errorsNameThePortAndTheSubPath(String typed, String shown) {
        assertThat(ServerAddress.shown(typed)).isEqualTo(shown);
    }

    @ParameterizedTest
    @ValueSource(strings = {"host/a b", "host/a?password=secret", "host/a;secret", "http://user:1/secret@host"})
    void otherPathsAreRejectedWithoutShowingPasswords(String typed) {
        assertThatThrownBy(() -> ServerAddress.of(typed, false, null))
                .hasMessageStartingWith("--server: ")
                .hasMessageNotContaining("secret");
    }
}
