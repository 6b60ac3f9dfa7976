// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka;

import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.eureka.EurekaProgram;
import io.roster.it.fixture.server.TestServer;
import io.roster.server.RosterServer;
import io.roster.server.TurnedClock;
import io.roster.server.cli.ProgramOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A server that can skip its first minutes, in which it makes Eureka's clients fetch whole lists. */
final class DeltaServer implements AutoCloseable {

    final int port = TestServer.freePorts();

    private final TurnedClock clock = new TurnedClock();
    private final RosterServer server;

    DeltaServer(Path data, String... more) throws IOException {
        List<String> options = new ArrayList<>(List.of(
                "--bind=127.0.0.1",
                "--port=" + port,
                "--data-dir=" + data,
                "--eureka-namespace=public",
                "--startup-grace=0",
                "--shutdown-grace=0"));
        options.addAll(List.of(more));
        server = clock.start(RosterServer.builder().config(ProgramOptions.parse(options, Map.of())));
    }

    /** Returns when this consumer fetches only deltas. The registry must not be empty. */
    void skipToDeltas(EurekaProgram consumer) {
        // A server forgets the changes if it gets no request for a minute.
        for (int i = 0; i < 8; i++) {
            clock.skip(Duration.ofSeconds(30));
            consumer.ask("vip any");
        }
        await().atMost(Timeouts.EVENT)
                .during(Duration.ofSeconds(3))
                .until(() -> consumer.ask("reloaded").equals("false"));
    }

    @Override
    public void close() {
        server.close();
    }
}
