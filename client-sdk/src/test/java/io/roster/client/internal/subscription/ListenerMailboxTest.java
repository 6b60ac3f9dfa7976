// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.roster.client.Instance;
import io.roster.client.InstanceList;
import io.roster.client.ServiceEvent;
import io.roster.client.ServiceListener;
import io.roster.client.ServiceName;
import io.roster.client.View;
import io.roster.client.internal.loop.ManualEventLoop;
import io.roster.client.internal.session.SubscriptionKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

final class ListenerMailboxTest {
    private static final SubscriptionKey KEY = new SubscriptionKey(ServiceName.of("orders"), View.ALL);
    private static final Instance A = Instance.of("10.0.0.1", 80);
    private static final Instance B = Instance.of("10.0.0.2", 80);
    private static final Instance C = Instance.of("10.0.0.3", 80);

    private final ManualEventLoop loop = new ManualEventLoop();
    private final Queue<Runnable> executor = new ArrayDeque<>();
    private final List<ServiceEvent> events = new ArrayList<>();
    private final ListenerMailbox mailbox = new ListenerMailbox(KEY, events::add, executor::add, loop);

    @Test
    void changesForASlowListenerAreMergedIntoItsNextEvent() {
        mailbox.put(of(A));
        drain();

        mailbox.put(of(A, B));
        mailbox.put(of(B));
        mailbox.put(of(B, C));
        assertThat(executor).hasSize(1);
        drain();

        assertThat(events).hasSize(2);
        assertThat(events.get(1).added()).containsExactly(B, C);
        assertThat(events.get(1).removed()).containsExactly(A);
    }

    @Test
    void anInstanceAddedAndRemovedBetweenTwoEventsIsNotReported() {
        mailbox.put(of(A));
        drain();

        mailbox.put(of(A, B));
        mailbox.put(of(A));
        drain();

        assertThat(events).hasSize(1);
    }

    @Test
    void aChangeDuringAnEventIsReportedInTheNextOne() {
        ListenerMailbox[] itself = new ListenerMailbox[1];
        itself[0] = new ListenerMailbox(
                KEY,
                event -> {
                    events.add(event);
                    if (events.size() == 1) {
                        itself[0].put(of(A, B));
                    }
                },
                executor::add,
                loop);

        itself[0].put(of(A));
        drain();

        assertThat(events).extracting(ServiceEvent::added).containsExactly(List.of(A), List.of(B));
    }

    @Test
    void aListenerThatThrowsReceivesTheNextEvent() {
        ListenerMailbox throwing = new ListenerMailbox(
                KEY,
                event -> {
                    events.add(event);
                    throw new AssertionError("a listener's own fault");
                },
                executor::add,
                loop);
        throwing.put(of(A));
        drain();

        throwing.put(of(A, B));
        drain();

        assertThat(events).hasSize(2);
        assertThat(events.get(1).added()).containsExactly(B);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aListenerGetsTheNewestListOnceItsExecutorHasRoom(boolean discardsInSilence) {
        AtomicBoolean isFull = new AtomicBoolean(true);
        ListenerMailbox crowded = new ListenerMailbox(
                KEY,
                events::add,
                task -> {
                    if (!isFull.get()) {
                        executor.add(task);
                    } else if (!discardsInSilence) {
                        throw new RejectedExecutionException("full");
                    }
                },
                loop);
        crowded.put(of(A));
        crowded.put(of(A, B));
        CompletableFuture<Void> confirmed = crowded.whenDelivered();
        loop.advance(Mailbox.DISCARDED_MS - 1);
        assertThat(confirmed).isNotDone();

        isFull.set(false);
        loop.advance(Mailbox.LAST_RETRY_MS);
        drain();

        assertThat(events)
                .singleElement()
                .satisfies(event -> assertThat(event.added()).containsExactly(A, B));
        assertThat(confirmed).isDone();
        assertThat(loop.timers()).isZero();
    }

    @Test
    void aTaskThatWaitsForLongCallsTheListenerOnce() {
        mailbox.put(of(A));
        loop.advance(10 * 60_000);
        assertThat(executor).hasSizeBetween(2, 15);

        drain();
        assertThat(events).hasSize(1);
    }

    @Test
    void aClosedMailboxSendsNoEvents() {
        mailbox.put(of(A));
        mailbox.close();

        drain();

        assertThat(events).isEmpty();
    }

    @Test
    void aWarningNamesTheListenerThatDoesNotReturn() {
        Logger logger = (Logger) LoggerFactory.getLogger(ListenerMailbox.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);
        ListenerMailbox slow = new ListenerMailbox(KEY, new SlowListener(), executor::add, loop);
        try {
            slow.put(of(A));
            drain();
        } finally {
            logger.setLevel(Level.OFF);
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("the listener " + SlowListener.class.getName()
                        + " of DEFAULT_GROUP/orders has not returned for 5000 ms; it receives no more events until it"
                        + " returns");
        assertThat(loop.timers()).isZero();
    }

    /** Needs a minute for each event. */
    private final class SlowListener implements ServiceListener {
        @Override
        public void onChange(ServiceEvent event) {
            loop.advance(60_000);
        }
    }

    private void drain() {
        for (Runnable task = executor.poll(); task != null; task = executor.poll()) {
            task.run();
        }
    }

    private static InstanceList of(Instance... instances) {
        return new InstanceList(List.of(instances), Set.of());
    }
}
