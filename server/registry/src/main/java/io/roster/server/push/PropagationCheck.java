// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.ServiceName;
import io.roster.server.loop.EventLoop;
import io.roster.server.push.Receipts.Receipt;
import io.roster.server.push.SubscriberProgress.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out which subscribers of one push loop have a revision of a service. It looks at all of them once, and then at
 * those that are behind, again and again, until none is or the time is over. Confined to the loop, except for
 * {@link #start}.
 */
final class PropagationCheck {

    /** Subscriptions in one slice of the loop's work. Some need a message to the client. */
    private static final int SLICE = 500;

    private static final long FIRST_DELAY_MS = 2;
    private static final long LONGEST_DELAY_MS = 100;

    private final Fanout fanout;
    private final EventLoop loop;
    private final ServiceName service;
    private final long revision;
    private final long timeoutMs;
    private final boolean skipsSilent;
    private final CompletableFuture<SubscriberReport> report = new CompletableFuture<>();
    private final Map<SubscriptionState, Receipt> receipts = new HashMap<>();
    private final List<SubscriberProgress> upToDate = new ArrayList<>();
    private int upToDateCount;
    private long deadlineMs;
    private long delayMs = FIRST_DELAY_MS;

    /** A subscription that is behind, and why. */
    private record Behind(SubscriptionState subscription, State state) {}

    /**
     * @param revision the revision that subscribers must have, or a later one
     * @param timeoutMs when the report is made at the latest
     * @param skipsSilent whether the check ends when only {@linkplain SubscriptionState#isSilent silent} subscribers are behind
     */
    PropagationCheck(Fanout fanout, ServiceName service, long revision, long timeoutMs, boolean skipsSilent) {
        this.fanout = fanout;
        this.loop = fanout.loop();
        this.service = service;
        this.revision = revision;
        this.timeoutMs = timeoutMs;
        this.skipsSilent = skipsSilent;
    }

    /** Starts the check. Any thread. */
    CompletableFuture<SubscriberReport> start() {
        loop.execute(() -> {
            deadlineMs = loop.nowMs() + timeoutMs;
            check(List.copyOf(fanout.subscriptions(service)));
        });
        return report;
    }

    private void check(List<SubscriptionState> subscriptions) {
        List<Behind> behind = new ArrayList<>();
        loop.forEachInSlices(
                subscriptions.iterator(),
                SLICE,
                subscription -> {
                    if (!subscription.isClosed()) {
                        add(subscription, state(subscription), behind);
                    }
                },
                () -> finishOrRepeat(behind));
    }

    private void add(SubscriptionState subscription, State state, List<Behind> behind) {
        if (!state.isUpToDate()) {
            behind.add(new Behind(subscription, state));
            return;
        }
        subscription.outbox().isSilent = false;
        upToDateCount++;
        if (upToDate.size() < SubscriberReport.MAX_PROGRESS) {
            upToDate.add(progress(subscription, state));
        }
    }

    private State state(SubscriptionState subscription) {
        Outbox outbox = subscription.outbox();
        if (subscription.keepsEarlierList()) {
            return State.STARTUP_GRACE;
        }
        if (subscription.isQueued || subscription.sentRevision() < revision) {
            return subscription.isHeld && !subscription.isQueued ? State.UNCONFIRMED : State.SLOW;
        }
        Receipt receipt = receipts.get(subscription);
        if (receipt == null) {
            receipt = outbox.receipt(subscription);
            if (receipt == null) {
                return outbox.isReady() ? State.SENT : State.SLOW;
            }
            receipts.put(subscription, receipt);
        }
        return receipt.isReceived() ? State.CONFIRMED : State.UNCONFIRMED;
    }

    private void finishOrRepeat(List<Behind> behind) {
        long leftMs = deadlineMs - loop.nowMs();
        // A brief check says nothing about a subscriber.
        if (leftMs <= 0 && timeoutMs > fanout.registry().traffic().deregistrationWaitMs() / 2) {
            behind.forEach(each -> each.subscription().onOverdue(receipts.get(each.subscription())));
        }
        if (leftMs <= 0
                || behind.stream()
                        .allMatch(each -> skipsSilent && each.subscription().isSilent())) {
            List<SubscriberProgress> progress = new ArrayList<>();
            behind.stream()
                    .limit(SubscriberReport.MAX_PROGRESS)
                    .forEach(each -> progress.add(progress(each.subscription(), each.state())));
            progress.addAll(upToDate);
            report.complete(new SubscriberReport(upToDateCount + behind.size(), behind.size(), progress, ""));
            return;
        }
        loop.after(
                Math.min(delayMs, leftMs),
                () -> check(behind.stream().map(Behind::subscription).toList()));
        delayMs = Math.min(2 * delayMs, LONGEST_DELAY_MS);
    }

    private SubscriberProgress progress(SubscriptionState subscription, State state) {
        long behindMs = state.isUpToDate()
                ? 0
                : subscription.isQueued
                        ? subscription.queuedForMs(loop.nowMs())
                        : loop.wallClockMs() - subscription.feed().latest().publishedAtMs();
        return SubscriberProgress.of(
                state, subscription.outbox().client(), subscription.view(), subscription.sentRevision(), behindMs);
    }
}
