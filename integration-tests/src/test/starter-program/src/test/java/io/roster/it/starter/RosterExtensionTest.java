// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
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
        try (RosterClient client = connect()) {
            assertThat(client.configs().get("app.yaml")).isEmpty();

            client.configs().publish("app.yaml", "a: 1");

            assertThat(client.configs().get("app.yaml")).isPresent();
        }
    }

    @Test
    void aConsumerSeesEachChangeAtOnce() {
        try (RosterClient provider = connect();
                RosterClient consumer = connect()) {
            provider.registerInstance("orders", "127.0.0.1", 2);
            for (int round = 0; round < 100; round++) {
                for (boolean isEnabled : List.of(true, false)) {
                    provider.registerInstance("orders", Instance.builder("127.0.0.1", 1).enabled(isEnabled).build());

                    assertThat(choose(consumer, 2).contains(1)).isEqualTo(isEnabled);
                }
            }
        }
    }

    @Test
    void aStoppedServerReturnsOnItsPortWithItsData() {
        int port = roster.port();
        try (RosterClient client = connect()) {
            client.configs().publish("app.yaml", "a: 1");

            roster.stop();
            assertThat(roster.port()).isEqualTo(port);
            assertThatThrownBy(() -> new Socket("127.0.0.1", port).close()).isInstanceOf(ConnectException.class);

            roster.restart();
            assertThat(client.configs().get("app.yaml").orElseThrow().content()).isEqualTo("a: 1");
        }
    }

    @Nested
    class WithOneServerForAllTests {
        @RegisterExtension
        static final RosterExtension common = new RosterExtension();

        @RepeatedTest(2)
        void aServerThatATestHasStoppedRunsInTheNextTest() throws IOException {
            new Socket("127.0.0.1", common.port()).close();
            common.stop();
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

    private RosterClient connect() {
        return RosterClient.builder().servers(roster.address()).timeout(Duration.ofMinutes(1)).build();
    }

    private static List<Integer> choose(RosterClient consumer, int times) {
        return Stream.generate(() -> consumer.selectOneHealthyInstance("orders").orElseThrow().port()).limit(times).toList();
    }
}
