// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.bench.load.BenchException;
import io.roster.bench.load.RequestStats;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Round;
import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.Security;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AlternatingRoundsTest {

    private static final String HANGING = "hanging";

    @Test
    void serversTakeTurnsFromTheFirstRoundOfTheWarmUpOn() {
        assertThat(events(2, 2, "a", "b"))
                .containsExactly("a", "b", "a", "b", "a", "b", "b", "a", "close a", "close b");
    }

    @Test
    void aServerThatFailsIsClosedAndReportedOnceAndTheOthersGoOn() {
        assertThat(events(1, 2, HANGING, "b"))
                .containsExactly("close hanging", "hanging: no reply", "b", "b", "b", "close b");
    }

    /** The name of the server for each round with figures, the ends of the trials, and the failures. */
    private static List<String> events(int warmup, int rounds, String... names) {
        List<String> events = new ArrayList<>();
        InetSocketAddress unused = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (ClientLoops loops = new ClientLoops(1)) {
            List<MeasuredServer> servers = Stream.of(names)
                    .map(name -> new MeasuredServer(
                            name, new NativeProtocol(Security.NONE), unused, unused, loops, 0, null, List.of()))
                    .toList();
            new AlternatingRounds(
                            (server, round) -> {
                                if (!round.figures().isEmpty()) {
                                    events.add(server.name());
                                }
                            },
                            failure -> events.add(String.valueOf(failure.getMessage())))
                    .run(new WithoutClients(events), Plan.of(1, 1, 1, 1, warmup, rounds, 1), servers);
        }
        return events;
    }

    private record WithoutClients(List<String> events) implements Workload {

        @Override
        public String name() {
            return "without-clients";
        }

        @Override
        public Trial prepare(MeasuredServer server, Plan plan) {
            return new Trial() {
                @Override
                public Round run() {
                    if (server.name().equals(HANGING)) {
                        throw new BenchException("no reply");
                    }
                    return new Round(Map.of(Figure.RATE, 1.0), new RequestStats(server.wire()).latency());
                }

                @Override
                public void close() {
                    events.add("close " + server.name());
                }
            };
        }
    }
}
