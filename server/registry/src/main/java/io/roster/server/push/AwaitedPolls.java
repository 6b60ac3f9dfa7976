// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.StartupGrace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import java.util.function.Predicate;

/**
 * Knows how long Nacos 1.x subscribers may be without a subscription after a restart or the loss of a member. They have
 * no connection, so they notice nothing until they poll again. Thread: any; each field is volatile.
 */
public final class AwaitedPolls {

    /** What a poll may come later than its interval, for example because the client first tries a stopped member. */
    private static final long POLL_DELAY_MS = 2_000;

    private final Registry registry;
    private final StartupGrace grace;
    private final PolledServices polled;
    private volatile long startMs;
    private volatile boolean mayComeFromElsewhere;
    private volatile long memberLossUntilMs = Long.MIN_VALUE;
    private volatile long restartUntilMs = Long.MIN_VALUE;
    private volatile ServiceDigests ofEarlierRun = ServiceDigests.NONE;

    public AwaitedPolls(Registry registry, StartupGrace grace, PolledServices polled) {
        this.registry = registry;
        this.grace = grace;
        this.polled = polled;
    }

    void onStart() {
        startMs = registry.nowMs();
    }

    /** The first polls may be those of subscribers of an earlier run or of another member. */
    public void expectFromElsewhere() {
        mayComeFromElsewhere = true;
    }

    /** Awaits the subscribers of the earlier run. Called right after the start, and has no effect without a startup grace. */
    public void awaitEarlierRun(ServiceDigests services) {
        if (grace.isOver()) {
            return;
        }
        ofEarlierRun = services;
        if (registry.lists().states().isIncomplete()) {
            // Their polls fail until the startup grace ends.
            restartUntilMs = Doubt.OPEN_END;
            grace.whenOver(this::awaitBackoff);
        } else {
            awaitBackoff();
        }
    }

    private void awaitBackoff() {
        restartUntilMs = registry.nowMs() + PolledServices.BACKOFF_MS;
    }

    /** The subscriptions at another member have ended with it. */
    public void onMemberLost() {
        memberLossUntilMs = nextPollAfter(registry.nowMs());
    }

    /** The services whose subscribers the next run must await. */
    public ServiceDigests forNextRun() {
        return polled.inCluster().union(awaitsEarlierRun() ? ofEarlierRun : ServiceDigests.NONE);
    }

    /** Whether a client that polls now may have lost its subscription before this server started. */
    public boolean isFirstInterval() {
        return mayComeFromElsewhere && registry.nowMs() < nextPollAfter(startMs);
    }

    Doubt doubtAbout(ServiceName service) {
        Doubt doubt = Doubt.NONE;
        if (awaitsEarlierRun() && anyWithHeirs(service, ofEarlierRun::contains)) {
            doubt = new Doubt(
                    restartUntilMs,
                    "a server has just restarted, and Nacos 1.x clients can take a minute to poll it again");
        }
        if (registry.nowMs() < memberLossUntilMs && anyWithHeirs(service, polled::contains)) {
            doubt = doubt.max(new Doubt(
                    memberLossUntilMs, "Nacos 1.x clients get no pushes after a lost member until they poll again"));
        }
        return doubt;
    }

    private boolean awaitsEarlierRun() {
        return registry.nowMs() < restartUntilMs && !grace.isEndedEarly();
    }

    /** A polled service may have begun to inherit since its last poll. */
    private boolean anyWithHeirs(ServiceName service, Predicate<ServiceName> isPolled) {
        return isPolled.test(service)
                || registry.inheritance().heirs(service).stream().anyMatch(isPolled);
    }

    private long nextPollAfter(long timeMs) {
        return timeMs + polled.intervalMs() + POLL_DELAY_MS;
    }
}
