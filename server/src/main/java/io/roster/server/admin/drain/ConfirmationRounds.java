// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import com.google.common.collect.Lists;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.ServiceName;
import io.roster.server.loop.EventLoop;
import io.roster.server.push.Propagation;
import io.roster.server.push.SubscriberReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Waits until the subscribers of all servers have confirmed the lists of services. A round asks about many services together, so
 * that constant deregistrations cost ten questions a second to each other server, however many they are.
 *
 * <p>One wait runs for each service at a time; callers that come meanwhile share the next one. Thread: any. The tables are guarded by this
 * object's monitor.
 */
final class ConfirmationRounds {

    /** So many rounds may follow each other at once: a program that stops deregisters its services one after the other. */
    static final int BURST = 100;

    /** The time between further rounds. */
    static final long PAUSE_MS = 100;

    /** The services in one question to another server. */
    private static final int MAX_SERVICES = 500;

    private final Propagation propagation;
    private final Members members;
    private final EventLoop loop;
    private final long waitMs;
    private final Map<ServiceName, CompletableFuture<Boolean>> due = new HashMap<>();
    private final Set<ServiceName> running = new HashSet<>();
    private boolean isPlanned;

    /** When the past rounds would have ended if each had taken its pause. */
    private long pausedUntilMs;

    ConfirmationRounds(Propagation propagation, Members members, EventLoop loop, long waitMs) {
        this.propagation = propagation;
        this.members = members;
        this.loop = loop;
        this.waitMs = waitMs;
        this.pausedUntilMs = loop.nowMs();
    }

    /** Completes with whether the subscribers have confirmed the present list in time. */
    synchronized CompletableFuture<Boolean> await(ServiceName service) {
        CompletableFuture<Boolean> answer = due.computeIfAbsent(service, first -> new CompletableFuture<>());
        planFor(service);
        return answer;
    }

    private synchronized void planFor(ServiceName service) {
        if (isPlanned || running.contains(service) || !due.containsKey(service)) {
            return;
        }
        isPlanned = true;
        long nowMs = loop.nowMs();
        pausedUntilMs = Math.max(pausedUntilMs, nowMs) + PAUSE_MS;
        long delayMs = pausedUntilMs - nowMs - BURST * PAUSE_MS;
        if (delayMs > 0) {
            loop.after(delayMs, this::run);
        } else {
            loop.execute(this::run);
        }
    }

    private void run() {
        Map<ServiceName, CompletableFuture<Boolean>> round = new HashMap<>();
        synchronized (this) {
            isPlanned = false;
            due.forEach((service, answer) -> {
                if (running.add(service)) {
                    round.put(service, answer);
                }
            });
            round.keySet().forEach(due::remove);
        }
        for (List<ServiceName> services : Lists.partition(List.copyOf(round.keySet()), MAX_SERVICES)) {
            CompletableFuture<Set<ServiceName>> behind = members.subscribers().behind(services);
            services.forEach(service -> check(service, behind, Objects.requireNonNull(round.get(service))));
        }
    }

    private void check(
            ServiceName service, CompletableFuture<Set<ServiceName>> behind, CompletableFuture<Boolean> answer) {
        CompletableFuture<Boolean> elsewhere = behind.thenCompose(services -> services.contains(service)
                ? members.subscribers()
                        .await(service, waitMs, /* isDeregistration= */ true)
                        .thenApply(SubscriberReport::isComplete)
                : CompletableFuture.completedFuture(true));
        var unused = propagation
                .awaitConfirmations(service, waitMs)
                .thenCombine(elsewhere, Boolean::logicalAnd)
                .whenComplete((isConfirmed, failure) -> {
                    end(service);
                    answer.complete(failure == null && isConfirmed);
                });
    }

    private synchronized void end(ServiceName service) {
        running.remove(service);
        planFor(service);
    }
}
