// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/** Finds out whether the subscribers of this server have a change of a list. Thread: any. */
public final class Propagation {

    /** How often it is checked whether a revision was published or a lost subscriber has returned. */
    private static final long CHECK_MS = 20;

    /** How often it is checked whether a doubt has ended early. */
    private static final long DOUBT_CHECK_MS = 100;

    /** Subscribers may come and go all the time; those of the last check count then. */
    private static final int MAX_CHECKS = 5;

    /** A Eureka client polls every 30 s by default, and up to ten times less often after timeouts. */
    private static final long POLL_SILENCE_MS = 300_000;

    private final Registry registry;
    private final Fanouts fanouts;
    private final ReturningSubscribers returning;
    private final EventLoop loop;

    private final List<Function<ServiceSnapshot, PollingDelay>> pollers = new CopyOnWriteArrayList<>();
    private final List<Function<ServiceName, CacheExpiry>> caches = new CopyOnWriteArrayList<>();
    private volatile long polledMs;

    public Propagation(Registry registry, Fanouts fanouts, ReturningSubscribers returning) {
        this.returning = returning;
        this.registry = registry;
        this.fanouts = fanouts;
        this.loop = fanouts.all().get(0).loop();
        this.polledMs = loop.nowMs();
    }

    /** Adds a protocol whose clients poll, and so cannot confirm a list. */
    public void addPollers(Function<ServiceSnapshot, PollingDelay> delay) {
        pollers.add(delay);
    }

    /** A client has polled, or such clients may be about to come from another server or from an earlier run. */
    public void expectPolls() {
        polledMs = loop.nowMs();
    }

    /** False once this server has run for minutes without a poll. */
    public boolean mayBePolled() {
        return loop.nowMs() - polledMs < POLL_SILENCE_MS;
    }

    /** How long clients that poll may lack the present list. {@link #await} does not wait for them. */
    public PollingDelay pollingDelay(ServiceName service) {
        ServiceSnapshot list = registry.snapshot(service);
        return pollers.stream().map(each -> each.apply(list)).reduce(PollingDelay.NONE, PollingDelay::max);
    }

    /** Adds a protocol whose responses say how long they may be cached. */
    public void addCaches(Function<ServiceName, CacheExpiry> expiry) {
        caches.add(expiry);
    }

    /** Until when consumers of this server may cache an old list. {@link #await} does not wait for them. */
    public CacheExpiry cacheExpiry(ServiceName service) {
        return caches.stream().map(each -> each.apply(service)).reduce(CacheExpiry.NONE, CacheExpiry::max);
    }

    /** When an earlier run or a lost member may last have responded to a consumer; {@link Long#MIN_VALUE} if never. */
    public long lastUnknownResponseMs() {
        return returning.lastUnknownResponseMs();
    }

    /**
     * Waits until all subscribers have a revision of a service, or a later one. The caller limits its waits.
     *
     * @param timeoutMs when the report is made at the latest
     */
    public CompletableFuture<SubscriberReport> await(ServiceName service, long revision, long timeoutMs) {
        return await(service, revision, timeoutMs, /* skipsSilent= */ false);
    }

    /**
     * The same, optionally without silent subscribers. Those in namespaces that inherit the list count, too.
     *
     * @param skipsSilent whether subscribers that have been silent for a whole wait count as behind without another one
     */
    public CompletableFuture<SubscriberReport> await(
            ServiceName service, long revision, long timeoutMs, boolean skipsSilent) {
        return includingReturning(service, timeoutMs, leftMs -> awaitKnown(service, revision, leftMs, skipsSilent));
    }

    /** Whether a service may have a subscriber that is away now. */
    public boolean isInDoubt(ServiceName service) {
        return returning.doubtAbout(service).lastsAt(loop.nowMs());
    }

    /**
     * Runs a check of the connected subscribers. If others may be away, it waits for them and runs the check again. If
     * the timeout comes first, the report is incomplete.
     *
     * @param check gets the milliseconds that it may take
     */
    public CompletableFuture<SubscriberReport> includingReturning(
            ServiceName service, long timeoutMs, LongFunction<CompletableFuture<SubscriberReport>> check) {
        long startMs = loop.nowMs();
        Doubt before = returning.doubtAbout(service);
        return check.apply(timeoutMs).thenCompose(connected -> {
            Doubt doubt = before.max(returning.doubtAbout(service));
            if (!doubt.lastsAt(startMs)) {
                return CompletableFuture.completedFuture(connected);
            }
            SubscriberReport absent =
                    SubscriberReport.unknown(doubt.reason() + ", so subscribers may not have reconnected yet");
            CompletableFuture<Long> timeLeft = new CompletableFuture<>();
            awaitReturn(service, startMs + timeoutMs, timeLeft);
            return timeLeft.thenCompose(leftMs -> leftMs > 0
                    ? includingReturning(service, leftMs, check)
                    : CompletableFuture.completedFuture(SubscriberReport.sum(List.of(connected, absent))));
        });
    }

    private void awaitReturn(ServiceName service, long deadlineMs, CompletableFuture<Long> timeLeft) {
        long leftMs = deadlineMs - loop.nowMs();
        if (leftMs > 0 && isInDoubt(service)) {
            loop.after(Math.min(DOUBT_CHECK_MS, leftMs), () -> awaitReturn(service, deadlineMs, timeLeft));
        } else {
            timeLeft.complete(leftMs);
        }
    }

    private CompletableFuture<SubscriberReport> awaitKnown(
            ServiceName service, long revision, long timeoutMs, boolean skipsSilent) {
        long deadlineMs = loop.nowMs() + timeoutMs;
        List<CompletableFuture<SubscriberReport>> all = new ArrayList<>(1);
        all.add(new Wait(service, () -> revision, deadlineMs, skipsSilent).start());
        for (ServiceName heir : registry.inheritance().heirs(service)) {
            all.add(new Wait(heir, () -> inherited(heir, service, revision), deadlineMs, skipsSilent).start());
        }
        return all.size() == 1 ? all.get(0) : Futures.all(all).thenApply(SubscriberReport::sum);
    }

    /** Completes with whether the subscribers have the present list in time; at once if none of them confirms lists. */
    public CompletableFuture<Boolean> awaitConfirmations(ServiceName service, long timeoutMs) {
        return needsConfirmation(service)
                ? await(service, registry.snapshot(service).revision(), timeoutMs, /* skipsSilent= */ true)
                        .thenApply(SubscriberReport::isComplete)
                : CompletableFuture.completedFuture(true);
    }

    /** The revision of an heir that has a revision of its ancestor; too high for any list if there is none yet. */
    private long inherited(ServiceName heir, ServiceName ancestor, long revision) {
        ServiceSnapshot list = registry.snapshot(heir);
        ServiceSnapshot origin = list.origin();
        boolean isBehind = origin != null && origin.service().equals(ancestor) && origin.revision() < revision;
        return isBehind ? Long.MAX_VALUE : list.revision();
    }

    /** Whether a subscriber of a service on this server confirms lists, or one that does may be about to return. */
    public boolean needsConfirmation(ServiceName service) {
        return hasConfirmingSubscriber(service)
                || registry.inheritance().heirs(service).stream().anyMatch(this::hasConfirmingSubscriber)
                || isInDoubt(service);
    }

    private boolean hasConfirmingSubscriber(ServiceName service) {
        return fanouts.all().stream().anyMatch(fanout -> fanout.isConfirmed(service))
                || fanouts.lost().isConfirmed(service);
    }

    /** The subscriptions to a service on this server. */
    public CompletableFuture<List<SubscriptionView>> subscriptionsTo(ServiceName service) {
        return fanouts.subscriptionsTo(service);
    }

    /**
     * One wait. A subscriber whose connection breaks has no subscription any more, but may still use its list. If it returns, it
     * has a new subscription. So there is another check if one has returned since the last check. Confined to {@link #loop}.
     */
    private final class Wait {

        private final ServiceName service;
        private final LongSupplier wanted;
        private final long startMs = loop.nowMs();
        private final long deadlineMs;
        private final boolean skipsSilent;
        private final CompletableFuture<SubscriberReport> report = new CompletableFuture<>();
        private long revision;
        private int checks;

        Wait(ServiceName service, LongSupplier wanted, long deadlineMs, boolean skipsSilent) {
            this.service = service;
            this.wanted = wanted;
            this.deadlineMs = deadlineMs;
            this.skipsSilent = skipsSilent;
        }

        CompletableFuture<SubscriberReport> start() {
            loop.execute(this::whenPublished);
            return report;
        }

        private void whenPublished() {
            revision = wanted.getAsLong();
            if (registry.snapshot(service).revision() < revision && loop.nowMs() < deadlineMs) {
                loop.after(CHECK_MS, this::whenPublished);
            } else {
                check();
            }
        }

        private void check() {
            checks++;
            long returned = fanouts.lost().returnedCount();
            long reached = Math.min(revision, registry.snapshot(service).revision());
            long leftMs = Math.max(0, deadlineMs - loop.nowMs());
            List<CompletableFuture<SubscriberReport>> parts = fanouts.all().stream()
                    .map(fanout -> new PropagationCheck(fanout, service, reached, leftMs, skipsSilent).start())
                    .toList();
            CompletableFuture<?> unused = Futures.all(parts)
                    .thenAccept(all -> loop.execute(() -> whenReturned(SubscriberReport.sum(all), returned)));
        }

        private void whenReturned(SubscriberReport connected, long returnedBefore) {
            List<SubscriberProgress> lost = fanouts.lost().of(service, startMs, loop.nowMs());
            boolean hasTime = loop.nowMs() < deadlineMs;
            long patienceMs = skipsSilent ? registry.traffic().deregistrationWaitMs() : Long.MAX_VALUE;
            if (hasTime && lost.stream().anyMatch(each -> each.behindMs() < patienceMs)) {
                loop.after(CHECK_MS, () -> whenReturned(connected, returnedBefore));
            } else if (hasTime && checks < MAX_CHECKS && fanouts.lost().returnedCount() != returnedBefore) {
                check();
            } else {
                report.complete(SubscriberReport.sum(
                        List.of(connected, new SubscriberReport(lost.size(), lost.size(), lost, ""))));
            }
        }
    }
}
