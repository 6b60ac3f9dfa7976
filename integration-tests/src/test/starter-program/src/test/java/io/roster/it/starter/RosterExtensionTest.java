// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RosterExtensionTest {

    private static final List<Integer> ports = new ArrayList<>();

    @RegisterExtension
    final RosterExtension roster = new RosterExtension();

    @RepeatedTest(3)
    void eachTestHasAnEmptyServer() {
        ports.add(roster.port());
        try (RosterClient client = RosterClient.builder()
                .servers(roster.address())
                .timeout(Duration.ofMinutes(1))
                .build()) {
            assertThat(client.configs().get("app.yaml")).isEmpty();

            client.configs().publish("app.yaml", "a: 1");

            assertThat(client.configs().get("app.yaml")).isPresent();
        }
    }

    @Test
    void aWrongSettingIsNamed() {
        assertThatThrownBy(new RosterExtension().with("consol", false)::port).hasMessageContainingAll("consol", "console");
    }

    @AfterAll
    static void allServersHaveEnded() {
        assertThat(ports).hasSize(3).allSatisfy(port -> assertThatThrownBy(() -> new Socket("127.0.0.1", port).close())
                .isInstanceOf(ConnectException.class));
    }
}
