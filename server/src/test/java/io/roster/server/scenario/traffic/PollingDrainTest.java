// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.GetPropagationRequest;
import io.roster.proto.v1.WaitForPropagationRequest;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command {@code drain} in a namespace that Eureka's clients poll. */
class PollingDrainTest extends Sites {

    private static final String ONE = "orders 127.0.0.9:1";
    private static final String HOST = "--ip 127.0.0.9 --force";

    private final ShiftedClocks clocks = new ShiftedClocks();

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private Site site;

    @BeforeEach
    void start() throws IOException {
        site = opened(new Site(folder.resolve("data"), Map.of(Setting.EUREKA_NAMESPACE, "public"), clocks::of));
        site.register("orders", 1);
        site.register("elsewhere/orders", 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {ONE, HOST})
    void laterChangesOfTheServiceDoNotProlongTheWait(String instances) {
        drainAMinuteAgo(instances);

        String printed = drain(
                0,
                instances + " --json",
                () -> site.register("orders", Site.instance(2).setIp("127.0.0.8")));

        assertThat(printed.replaceAll(".* stays in traffic in orders \\(namespace elsewhere.*\\R", ""))
                .hasLineCount(2)
                .containsPattern("Waiting another [123] s for Eureka clients")
                .contains("\"complete\":true")
                .doesNotContain("Eureka clients poll");
    }

    @Test
    void withoutATimeoutTheCommandWaitsLongerThanForSubscribers() {
        Runnable stop = () -> {
            throw new CancellationException("the test does not wait for a minute");
        };

        assertThatThrownBy(() -> drain(0, ONE, stop)).isInstanceOf(CancellationException.class);
    }

    @Test
    void aDrainThatIsEndedDuringTheWaitFailsAndStaysEnded() {
        drainAMinuteAgo(ONE);

        assertThat(drain(1, ONE + " --timeout 90s", () -> site.roster("undrain", "orders", "127.0.0.9:1")))
                .contains("is not drained");
        assertThat(site.roster("undrain")).doesNotContain("orders");
    }

    @Test
    void anInstanceMayStopDuringTheWait() {
        drainAMinuteAgo(ONE);

        assertThat(drain(0, ONE + " --timeout 90s", () -> site.deregister("orders", 1, true)))
                .contains("Waiting", "Drained.");
    }

    @Test
    void thePollingTimeIsNotGivenWhileSomethingElseIsMissing() {
        WaitForPropagationRequest unpublished = WaitForPropagationRequest.newBuilder()
                .setService(Site.service("orders"))
                .setRevision(Long.MAX_VALUE)
                .setTimeoutMs(1)
                .build();

        assertThat(site.operator().waitForPropagation(unpublished).getPollingMs())
                .isZero();
    }

    private void drainAMinuteAgo(String instances) {
        assertThat(drain(1, instances + " --timeout 15s", () -> {}))
                .contains("Eureka clients poll", "without --timeout")
                .doesNotContain("Waiting");
        long leftMs = site.operator()
                .getPropagation(GetPropagationRequest.newBuilder()
                        .setService(Site.service("orders"))
                        .build())
                .getPollingMs();
        assertThat(leftMs).isBetween(50_000L, 66_000L);
        clocks.skip(Duration.ofMillis(leftMs - 3_000));
    }

    private String drain(int exitCode, String arguments, Runnable duringWait) {
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed) {
            @Override
            public void println(String line) {
                super.println(line);
                if (line.contains("Waiting")) {
                    duringWait.run();
                }
            }
        };
        List<String> words = List.of(("drain " + arguments + " --server=127.0.0.1:" + site.port()).split(" ", -1));
        assertThat(ClientCommands.run("drain", words, out, out))
                .as("%s", printed)
                .isEqualTo(exitCode);
        return printed.toString();
    }
}
