// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.eureka.EurekaApplication;
import io.roster.it.fixture.eureka.EurekaProgram;
import io.roster.it.fixture.eureka.EurekaProgram.Client;
import io.roster.it.fixture.server.TestServer;
import io.roster.server.RosterServer;
import io.roster.server.TurnedClock;
import io.roster.server.cli.ProgramOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real Eureka clients keep their lists right with Roster's deltas alone. A wrong hash would make them fetch a whole list. */
@Tag("spring")
class EurekaDeltaIT {

    private final TurnedClock clock = new TurnedClock();
    private final int port = TestServer.freePorts();

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("try") // The clients use the server.
    void aClientFollowsEachKindOfChangeWithoutAWholeList(Client client, @TempDir Path data) throws IOException {
        EurekaProgram.assumeBuilt();
        List<String> options = List.of(
                "--bind=127.0.0.1",
                "--port=" + port,
                "--data-dir=" + data,
                "--eureka-namespace=public",
                "--startup-grace=0",
                "--shutdown-grace=0");
        try (RosterServer server = clock.start(RosterServer.builder().config(ProgramOptions.parse(options, Map.of())));
                EurekaProgram program = new EurekaProgram(client, EurekaProgram.url(port))) {
            program.awaitStart();
            EurekaApplication orders = new EurekaApplication(program, 1);
            orders.start('a', "");
            orders.start('b', "");
            orders.awaitCached("#a=UP,#b=UP");
            // At first, each poll ends in a whole list.
            orders.awaitAnswer("reloaded", "true");
            orders.awaitAnswer("reloaded", "true");

            passMinutes(4);
            await().atMost(Timeouts.EVENT)
                    .during(Duration.ofSeconds(3))
                    .until(() -> orders.ask("reloaded").equals("false"));

            orders.start('c', "color=blue");
            orders.awaitCached("#a=UP,#b=UP,#c=UP");
            orders.ask("override #b OUT_OF_SERVICE");
            orders.awaitCached("#a=UP,#b=OUT_OF_SERVICE,#c=UP");
            // One instance replaces another, which leaves the hash as it is.
            orders.silence('a');
            orders.start('d', "port=8080");
            orders.awaitCached("#b=OUT_OF_SERVICE,#c=UP,#d=UP");
            orders.silence('c');
            orders.start('c', "port=9090 color=green");
            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(orders.fields('c'))
                            .containsEntry("port", "9090/true")
                            .containsEntry("metadata.color", "green"));
            orders.close();
            orders.awaitCached("");

            assertThat(orders.ask("reloaded")).isEqualTo("false");
        }
    }

    /** A server forgets the changes if it gets no request for a minute. */
    private void passMinutes(int minutes) throws IOException {
        for (int i = 0; i < 2 * minutes; i++) {
            clock.skip(Duration.ofSeconds(30));
            Packages.get(port, "/eureka/apps");
        }
    }
}
