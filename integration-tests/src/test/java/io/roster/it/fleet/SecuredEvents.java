// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.io.Closer;
import io.roster.it.fixture.manual.DocumentedProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The events of the manual's secured cluster behind its proxy. Those of a subclass run one after another on one
 * {@link SecuredFleet}. In none of them may a living provider leave any list, and a call may fail only where the event
 * allows it. The logs stay in {@code target/secured}.
 */
@Isolated("clients must fail over within their grace periods, which an overloaded machine does not allow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SecuredEvents {

    // Each is longer than the default of that grace period and the time to detect the fault together.
    static final Duration PAST_GRACE_PERIOD = Duration.ofSeconds(7);
    static final Duration PAST_NODE_LOSS_GRACE = Duration.ofSeconds(20);

    /** A member learns which ports are open 1 to 3 s after a client has registered, and then tells the others. */
    private static final Duration PAST_FIRST_PROBE = Duration.ofSeconds(5);

    /** {@code -Droster.events=crash,partition} runs only these methods. */
    @RegisterExtension
    static final ExecutionCondition SELECTION = context -> {
        String events = System.getProperty("roster.events");
        boolean isSelected = events == null
                || context.getTestMethod()
                        .map(method -> List.of(events.split(",", -1)).contains(method.getName()))
                        .orElse(true);
        return isSelected
                ? ConditionEvaluationResult.enabled("selected")
                : ConditionEvaluationResult.disabled("not in roster.events");
    };

    private final Closer closer = Closer.create();
    SecuredFleet fleet;
    SecuredCluster cluster;

    @BeforeAll
    void start() throws Exception {
        Path runs = Files.createDirectories(Path.of("target", "secured").toAbsolutePath());
        fleet = new SecuredFleet(Files.createTempDirectory(runs, "run-"), closer);
        cluster = fleet.cluster;
    }

    @AfterEach
    void judge(TestInfo test) throws IOException {
        fleet.firewall.endPartition();
        assertThat(fleet.end(test.getTestMethod().orElseThrow().getName())).isEmpty();
    }

    @AfterAll
    void stop() throws IOException {
        closer.close();
    }

    void awaitFirstProbes() throws InterruptedException {
        Stopwatch registered = Stopwatch.createStarted();
        fleet.expectNews();
        outlast(registered, PAST_FIRST_PROBE);
    }

    List<String> connectionOptions(DocumentedProxy proxy) {
        return List.of(
                "--server=" + cluster.atHttpsPort(proxy).url(),
                "--ca=" + proxy.certificate(),
                "--token-file=" + cluster.operatorTokenFile());
    }

    static void outlast(Stopwatch fault, Duration length) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(length.minus(fault.elapsed()).toMillis());
    }
}
