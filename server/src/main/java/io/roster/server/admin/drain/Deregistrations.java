// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Ack;
import io.roster.server.push.Propagation;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Holds the answer to a deregistration back until every subscriber has a list without the instance. A program that stops after the
 * answer then gets no more calls. The list itself changes at once.
 *
 * <p>Thread: any. The table is guarded by this object's monitor.
 */
public final class Deregistrations {

    /** Further deregistrations are answered at once. */
    private static final int MAX_WAITING = 10_000;

    /** A client gets its whole time again so long after its first deregistration: a program stops sooner. */
    private static final long RENEWED_MS = 60_000;

    private static final int MAX_CLIENTS = 10_000;

    private final ConfirmationRounds rounds;
    private final Propagation propagation;
    private final Members members;
    private final EventLoop loop;
    private final long waitMs;
    private final LongAdder confirmed = new LongAdder();
    private final LongAdder unconfirmed = new LongAdder();

    /** By the ids of the clients, the oldest first. */
    private final Map<String, Allowance> allowances = new LinkedHashMap<>();

    private int waiting;

    /** For how long a client has waited. Deregistrations that wait at the same time count once. */
    private static final class Allowance {

        private final long firstMs;
        private long usedMs;
        private long countedMs;
        private int waiting;

        Allowance(long nowMs) {
            this.firstMs = nowMs;
        }

        void count(long nowMs, int more) {
            usedMs += waiting > 0 ? nowMs - countedMs : 0;
            countedMs = nowMs;
            waiting += more;
        }
    }

    public Deregistrations(Registry registry, Propagation propagation, Members members) {
        this.propagation = propagation;
        this.members = members;
        this.loop = registry.shards().get(0).loop();
        this.waitMs = registry.traffic().deregistrationWaitMs();
        this.rounds = new ConfirmationRounds(propagation, members, loop, waitMs);
    }

    /** An acknowledgement that passes a refusal on at once, and a success after {@link #await}. */
    public <T extends @Nullable Object> Ack<T> confirming(ServiceName service, String clientId, Ack<T> answer) {
        return outcome -> {
            if (outcome.isApplied()) {
                var unused = await(service, clientId).thenRun(() -> answer.doneSafely(outcome));
            } else {
                answer.done(outcome);
            }
        };
    }

    /** Completes with true when the subscribers have the present list, and with false when the client has waited long enough. */
    public CompletableFuture<Boolean> await(ServiceName service, String clientId) {
        if (waitMs == 0) {
            return CompletableFuture.completedFuture(true);
        }
        if (members.all().size() < 2 && !propagation.isConfirmed(service)) {
            confirmed.increment();
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Allowance allowance;
        long leftMs;
        synchronized (this) {
            allowance = allowanceOf(clientId);
            allowance.count(loop.nowMs(), 0);
            leftMs = waitMs - allowance.usedMs;
            if (leftMs <= 0 || waiting >= MAX_WAITING) {
                unconfirmed.increment();
                return CompletableFuture.completedFuture(false);
            }
            waiting++;
            allowance.count(loop.nowMs(), 1);
        }
        EventLoop.Timer deadline = loop.after(leftMs, () -> result.complete(false));
        var unused = rounds.await(service).thenAccept(result::complete);
        return result.whenComplete((isConfirmed, failure) -> {
            deadline.cancel();
            (isConfirmed ? confirmed : unconfirmed).increment();
            synchronized (this) {
                waiting--;
                allowance.count(loop.nowMs(), -1);
            }
        });
    }

    private synchronized Allowance allowanceOf(String clientId) {
        long nowMs = loop.nowMs();
        Iterator<Allowance> oldestFirst = allowances.values().iterator();
        while (oldestFirst.hasNext()
                && (nowMs - oldestFirst.next().firstMs >= RENEWED_MS || allowances.size() > MAX_CLIENTS)) {
            oldestFirst.remove();
        }
        return allowances.computeIfAbsent(clientId, first -> new Allowance(nowMs));
    }

    public long confirmedCount() {
        return confirmed.sum();
    }

    public long unconfirmedCount() {
        return unconfirmed.sum();
    }
}
