// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.cli.command.common.Table;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InstanceArgumentTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.7:8080, 10.0.0.7:8080",
        "db-1.example:5432, db-1.example:5432",
        "[::1]:80, [::1]:80",
        "fd00::7:80, [fd00::7]:80",
        "http://10.0.0.7:8080, 10.0.0.7:8080",
        "http://user:secret@10.0.0.7:8080/a:1?b=c:2, 10.0.0.7:8080",
        "https://[::1]/orders, [::1]:443",
        "jdbc:mysql://db:3306/shop, db:3306",
        "dns:///db:50051, db:50051",
        "10.0.0.7:8080/orders, 10.0.0.7:8080",
        "/10.0.0.7:8080, 10.0.0.7:8080",
        "orders/10.0.0.7:8080, 10.0.0.7:8080",
        "[http://10.0.0.7]:80, [http://10.0.0.7]:80"
    })
    void addressesAreReadAsLogsPrintThem(String typed, String meant) {
        assertThat(Table.address(InstanceArgument.key(typed, ""))).isEqualTo(meant);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.7", ":80", "tcp://10.0.0.7", "10.0.0.7:80:80", "a:80,b:80", "to a:80", "fd00::7"})
    void whatIsNoAddressIsRejected(String typed) {
        assertThatThrownBy(() -> InstanceArgument.key(typed, "")).hasMessageContaining("expected: IP:PORT");
    }

    @ParameterizedTest
    @CsvSource({"http://10.0.0.7/a, 10.0.0.7", "10.0.0.7:51234, 10.0.0.7", "fd00::7:80, fd00::7:80", "shop:2, shop:2"})
    void aHostLosesItsPortButANameDoesNot(String typed, String meant) {
        assertThat(InstanceArgument.host(typed)).isEqualTo(meant);
    }
}
