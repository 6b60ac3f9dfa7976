// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Propagation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Holds the answer to a deregistration back until every subscriber has a list without the instance. A program that stops after the
 * answer then gets no more calls. The list itself changes at once.
 *
 * <p>A subscriber that lets one wait time out is not waited for again until it answers. So it delays a stopping program
 * once, and each further deregistration still waits for all others. Thread: any.
 */
public final class Deregistrations {

    /** Further deregistrations are answered at once. */
    private static final int MAX_WAITING = 10_000;

    private final ConfirmationRounds rounds;
    private final Propagation propagation;
    private final Members members;
    private final EventLoop loop;
    private final long waitMs;
    private final LongAdder confirmed = new LongAdder();
    private final LongAdder unconfirmed = new LongAdder();
    private final AtomicInteger waiting = new AtomicInteger();

    public Deregistrations(Registry registry, Propagation propagation, Members members) {
        this.propagation = propagation;
        this.members = members;
        this.loop = registry.shards().get(0).loop();
        this.waitMs = registry.traffic().deregistrationWaitMs();
        this.rounds = new ConfirmationRounds(propagation, members, loop, waitMs);
    }

    /** An acknowledgement that waits for the subscribers, for a protocol that cannot report the result of that wait. */
    public <T extends @Nullable Object> Ack<T> confirming(ServiceName service, Ack<T> answer) {
        return outcome -> {
            var unused = await(service, outcome).thenRun(() -> answer.doneSafely(outcome));
        };
    }

    /**
     * Completes with false if the subscribers were waited for in vain. They are also waited for if the instance was already
     * gone, because a client repeats its deregistration when its connection breaks during the wait.
     */
    public CompletableFuture<Boolean> await(ServiceName service, Outcome<?> outcome) {
        if (outcome.isApplied()) {
            return await(service);
        }
        return waitMs > 0 && outcome.isRefusedWith(RegistryException.Code.NOT_FOUND)
                ? awaitUncounted(service)
                : CompletableFuture.completedFuture(true);
    }

    /** Completes with whether all subscribers have confirmed the present list in time. */
    public CompletableFuture<Boolean> await(ServiceName service) {
        if (waitMs == 0) {
            return CompletableFuture.completedFuture(true);
        }
        return awaitUncounted(service)
                .whenComplete((isConfirmed, failure) -> (isConfirmed ? confirmed : unconfirmed).increment());
    }

    private CompletableFuture<Boolean> awaitUncounted(ServiceName service) {
        if (members.all().size() < 2 && !propagation.needsConfirmation(service)) {
            return CompletableFuture.completedFuture(true);
        }
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        EventLoop.Timer deadline = loop.after(waitMs, () -> result.complete(false));
        var unused = rounds.await(service).thenAccept(result::complete);
        return result.whenComplete((isConfirmed, failure) -> {
            deadline.cancel();
            waiting.decrementAndGet();
        });
    }

    public long confirmedCount() {
        return confirmed.sum();
    }

    public long unconfirmedCount() {
        return unconfirmed.sum();
    }
}
