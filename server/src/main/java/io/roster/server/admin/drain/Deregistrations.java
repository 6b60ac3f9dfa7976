// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Propagation;
import io.roster.server.security.principal.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the answer to a deregistration back until every subscriber has a list without the instance. A program that stops after the
 * answer then gets no more calls. The list itself changes at once.
 *
 * <p>A subscriber that lets one wait time out is not waited for again until it answers. So it delays a stopping program
 * once, and each further deregistration still waits for all others. Thread: any.
 */
public final class Deregistrations {

    /** Further deregistrations are answered at once, as are those beyond the share of their account. */
    private static final int MAX_WAITING = 10_000;

    private final ConfirmationRounds rounds;
    private final Propagation propagation;
    private final Members members;
    private final EventLoop loop;
    private final long waitMs;
    private final LongAdder confirmed = new LongAdder();
    private final LongAdder unconfirmed = new LongAdder();
    private final Budget waiting;

    /**
     * What a deregistration responds with.
     *
     * @param isConfirmed false if the subscribers were waited for in vain
     */
    public record Result(Outcome<@Nullable Void> outcome, boolean isConfirmed) {}

    public Deregistrations(Registry registry, Propagation propagation, Members members) {
        this.propagation = propagation;
        this.members = members;
        this.loop = registry.shards().get(0).loop();
        this.waitMs = registry.traffic().deregistrationWaitMs();
        this.waiting = new Budget(
                "waiting deregistrations",
                MAX_WAITING,
                registry.limits().memory().share(),
                "try again later");
        this.rounds = new ConfirmationRounds(propagation, members, loop, waitMs);
    }

    /**
     * Completes a deregistration whose instance another member may have registered a moment ago. This member catches up
     * with the others while it waits for the subscribers, and then removes what has arrived. Both share one wait. If a
     * member does not respond in time, the result is what this member knows then.
     *
     * @param first the attempt that was made when the request arrived
     * @param again removes only replicas, because a registration with this member is later than the request
     */
    public CompletableFuture<Result> complete(
            Caller caller, CompletableFuture<Removal> first, Supplier<CompletableFuture<Removal>> again) {
        return first.thenCompose(removal -> {
            if (waitMs == 0 || removal.isFinal()) {
                return CompletableFuture.completedFuture(new Result(removal.outcome(), true));
            }
            if (isStandalone()) {
                return confirm(removal, service -> awaitUncounted(caller, service))
                        .whenComplete((result, failure) -> count(result));
            }
            return withinWait(caller, deadline -> completeInCluster(removal, again, deadline))
                    .whenComplete((result, failure) -> count(result));
        });
    }

    private CompletableFuture<Result> completeInCluster(
            Removal first, Supplier<CompletableFuture<Removal>> again, CompletableFuture<Boolean> deadline) {
        Function<ServiceName, CompletableFuture<Boolean>> subscribers = service -> awaitRound(service, deadline);
        CompletableFuture<Result> known = confirm(first, subscribers);
        return removeArrived(first, again, deadline)
                .thenCompose(second -> second.isNotFound()
                        ? known
                        : confirm(second, subscribers)
                                .thenCombine(
                                        known,
                                        (late, early) ->
                                                new Result(late.outcome(), late.isConfirmed() && early.isConfirmed())));
    }

    /** While the instance is unknown, a slow member may have it. That member gets the whole wait. */
    private CompletableFuture<Removal> removeArrived(
            Removal first, Supplier<CompletableFuture<Removal>> again, CompletableFuture<Boolean> deadline) {
        return members.catchUpWithConnected()
                .applyToEither(deadline, Function.identity())
                .thenCompose(haveAllResponded -> again.get().thenCompose(next -> {
                    boolean mayArrive = first.isNotFound() && next.isNotFound() && !haveAllResponded;
                    return mayArrive && !deadline.isDone()
                            ? removeArrived(first, again, deadline)
                            : CompletableFuture.completedFuture(next);
                }));
    }

    private static CompletableFuture<Result> confirm(
            Removal removal, Function<ServiceName, CompletableFuture<Boolean>> subscribers) {
        return Futures.all(removal.awaited().stream().map(subscribers).toList())
                .thenApply(confirmations -> new Result(removal.outcome(), !confirmations.contains(false)));
    }

    private void count(@Nullable Result result) {
        if (result != null && result.outcome().isApplied()) {
            (result.isConfirmed() ? confirmed : unconfirmed).increment();
        }
    }

    /** An acknowledgement that waits for the subscribers, for a protocol that cannot report the result of that wait. */
    public <T extends @Nullable Object> Ack<T> confirming(Caller caller, ServiceName service, Ack<T> answer) {
        return outcome -> {
            var unused = await(caller, service, outcome).thenRun(() -> answer.doneSafely(outcome));
        };
    }

    /**
     * Completes with false if the subscribers were waited for in vain. They are also waited for if the instance was already
     * gone, because a client repeats its deregistration when its connection breaks during the wait.
     */
    public CompletableFuture<Boolean> await(Caller caller, ServiceName service, Outcome<?> outcome) {
        if (outcome.isApplied()) {
            return await(caller, service);
        }
        return waitMs > 0 && outcome.isRefusedWith(RegistryException.Code.NOT_FOUND)
                ? awaitUncounted(caller, service)
                : CompletableFuture.completedFuture(true);
    }

    /** Completes with whether all subscribers have confirmed the present list in time. */
    public CompletableFuture<Boolean> await(Caller caller, ServiceName service) {
        if (waitMs == 0) {
            return CompletableFuture.completedFuture(true);
        }
        return awaitUncounted(caller, service)
                .whenComplete((isConfirmed, failure) -> (isConfirmed ? confirmed : unconfirmed).increment());
    }

    private CompletableFuture<Boolean> awaitUncounted(Caller caller, ServiceName service) {
        if (isStandalone() && !propagation.needsConfirmation(service)) {
            return CompletableFuture.completedFuture(true);
        }
        return withinWait(caller, deadline -> awaitRound(service, deadline));
    }

    private boolean isStandalone() {
        return members.all().size() < 2;
    }

    private CompletableFuture<Boolean> awaitRound(ServiceName service, CompletableFuture<Boolean> deadline) {
        return deadline.isDone() ? deadline : rounds.await(service).applyToEither(deadline, Function.identity());
    }

    /** Starts work with a deadline, which completes with false when the wait is over. */
    private <T> CompletableFuture<T> withinWait(
            Caller caller, Function<CompletableFuture<Boolean>, CompletableFuture<T>> work) {
        String account = caller.budgetName();
        try {
            waiting.reserve(account, 1);
        } catch (RegistryException full) {
            return work.apply(CompletableFuture.completedFuture(false));
        }
        CompletableFuture<Boolean> deadline = new CompletableFuture<>();
        EventLoop.Timer timer = loop.after(waitMs, () -> deadline.complete(false));
        return CompletableFuture.completedFuture(work)
                .thenCompose(start -> start.apply(deadline))
                .whenComplete((result, failure) -> {
                    timer.cancel();
                    waiting.count(account, -1);
                });
    }

    public long confirmedCount() {
        return confirmed.sum();
    }

    public long unconfirmedCount() {
        return unconfirmed.sum();
    }
}
