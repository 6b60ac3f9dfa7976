// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.roster.client.ServerStatus.State;
import io.roster.client.internal.session.Outages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** How an application learns of an outage: from the log, a status listener and the metrics. */
final class VisibleOutageTest {
    @AutoClose
    private final TestNetwork network = new TestNetwork();

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.roster.client");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void start() {
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
        network.server("a:1");
    }

    @AfterEach
    void end() {
        logger.setLevel(null);
        logger.detachAppender(log);
    }

    @Test
    void eachLongOutageGetsOneWarningAndOneLineAtItsEnd() {
        network.client("a:1");
        for (int outage = 0; outage < 2; outage++) {
            log.list.clear();
            network.stop("a:1");
            network.advance(Outages.WARNING_MS - 1);
            assertThat(lines()).isEmpty();

            network.advance(1);
            assertThat(lines()).singleElement().asString().contains("no connection", "10 s", "cannot connect to a:1");

            network.advance(60_000);
            network.server("a:1");
            network.advance(60_000);
            assertThat(lines()).hasSize(2).last().isEqualTo("the outage is over: connected to the Roster server a:1");
        }
    }

    @Test
    void aClientThatNeverHadAServerWarnsToo() {
        RosterClient client = network.client("b:1");

        network.advance(60_000);

        assertThat(lines()).singleElement().asString().contains("cannot connect to b:1");
        assertThat(client.metrics().disconnects()).isZero();
    }

    @Test
    void aShortOutageAndAClosedClientLogNothing() {
        RosterClient client = network.client("a:1");
        network.stop("a:1");
        network.server("a:1");
        network.advance(60_000);
        network.stop("a:1");
        network.answer(client.disconnect());
        network.advance(60_000);

        assertThat(lines()).isEmpty();
    }

    @Test
    void aStatusListenerGetsThePresentStatusAndEachChangeButNoFailedAttempt() throws Exception {
        RosterClient client = network.client("a:1");
        List<ServerStatus> statuses = new ArrayList<>();
        Subscription watch = blocking(() -> client.watchStatus(statuses::add));

        network.stop("a:1");
        network.advance(30_000);
        network.server("a:1");
        network.advance(5_000);
        blocking(Executors.callable(watch::close));
        network.stop("a:1");

        assertThat(statuses)
                .extracting(ServerStatus::state)
                .containsExactly(State.CONNECTED, State.CONNECTING, State.CONNECTED);
        assertThat(statuses.get(1).lastError()).contains("lost the connection to a:1");
        assertThat(statuses.get(2)).extracting(ServerStatus::serverId).isEqualTo("s2");
    }

    @Test
    void theMetricsShowAnOutage() {
        RosterClient client = network.client("a:1");
        ClientMetrics metrics = client.metrics();
        network.answer(client.subscribeAsync("orders", event -> {}));
        assertThat(values(metrics)).containsExactly(true, 0L, 0L, 0L);

        network.stop("a:1");
        network.failureOf(client.getAllInstancesAsync("payments"), 30_000);
        assertThat(values(metrics)).containsExactly(false, 1L, 1L, 1L);

        network.server("a:1");
        network.advance(5_000);
        assertThat(values(metrics)).containsExactly(true, 1L, 1L, 0L);
        assertThat(metrics.listCacheAge()).isZero();
    }

    /** Makes a blocking call on another thread, while this one runs the loop. */
    private <T> T blocking(Callable<T> call) throws Exception {
        FutureTask<T> task = new FutureTask<>(call);
        new Thread(task).start();
        while (!task.isDone()) {
            network.run();
            Thread.onSpinWait();
        }
        return task.get();
    }

    private static List<Object> values(ClientMetrics metrics) {
        return List.of(metrics.isConnected(), metrics.disconnects(), metrics.timeouts(), metrics.staleLists());
    }

    private List<String> lines() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
