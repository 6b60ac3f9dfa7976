// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class UnusableHostTest {
    @Test
    void onlyTheAddressOrNameOfOneHostIsUsable() {
        assertThat(List.of(
                        "0.0.0.0",
                        "[::]",
                        "localhost/127.0.0.1",
                        "/127.0.0.7",
                        "${POD_IP}",
                        "a..b",
                        "$(POD_IP)",
                        "%HOST%",
                        "127.0.0.256",
                        "224.0.0.1",
                        "[FF02::1]",
                        "255.255.255.255"))
                .allMatch(Host::isUnusable);
        assertThat(List.of(
                        "127.0.0.1", "[::1]", "::ffff:127.0.0.1", "fe80::1%eth0", "ff::1", "shop_pay", "224.pay.test."))
                .noneMatch(Host::isUnusable);
    }
}
