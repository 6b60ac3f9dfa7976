// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import com.google.common.collect.Maps;
import io.roster.proto.v1.Propagation;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Futures;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The part of a call that follows the subscribers' confirmations: it waits for clients that poll, if their time fits into
 * the call. It takes that time from the reports, so later changes of a service do not prolong it. Thread: any.
 *
 * @param deadlineMs when the call must respond, by the clock of the loops
 */
record PollingWait(Registry registry, long deadlineMs) {

    private static final String NOT_DRAINED = "a selected instance is not drained, because the drain was ended or the"
            + " instance has registered during the wait";

    /** The report with the longest polling time; an empty one if a report lacks more than polls. */
    static Propagation longest(Collection<Propagation> reports) {
        if (!reports.stream().allMatch(each -> each.getComplete() || each.getPollingMs() > 0)) {
            return Propagation.getDefaultInstance();
        }
        return reports.stream()
                .max(Comparator.comparingLong(Propagation::getPollingMs))
                .orElse(Propagation.getDefaultInstance());
    }

    /** Completes with the report that holds after the wait. */
    CompletableFuture<Propagation> finish(Propagation report) {
        return await(report.getPollingMs()).thenApply(hasWaited -> hasWaited ? afterWait(report, "") : report);
    }

    /** The same for the services of a drain. They are incomplete if that drain does not cover them any more. */
    CompletableFuture<Map<ServiceName, Propagation>> finish(Selection drain, Map<ServiceName, Propagation> reports) {
        return await(longest(reports.values()).getPollingMs()).thenCompose(hasWaited -> {
            if (!hasWaited) {
                return CompletableFuture.completedFuture(reports);
            }
            return isStillDrained(drain, reports.keySet())
                    .thenApply(isDrained ->
                            Maps.transformValues(reports, each -> afterWait(each, isDrained ? "" : NOT_DRAINED)));
        });
    }

    private CompletableFuture<Boolean> await(long pollingMs) {
        if (pollingMs == 0 || registry.nowMs() + pollingMs > deadlineMs) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> hasWaited = new CompletableFuture<>();
        loop().after(pollingMs, () -> hasWaited.complete(true));
        return hasWaited;
    }

    private CompletableFuture<Boolean> isStillDrained(Selection drain, Collection<ServiceName> services) {
        List<CompletableFuture<Boolean>> all = services.stream()
                .map(service -> registry.facts(service)
                        .thenApply(facts -> drain.in(facts).stream().allMatch(each -> drain.isAmong(each.drains()))))
                .toList();
        return Futures.all(all).thenApply(results -> !results.contains(false));
    }

    private static Propagation afterWait(Propagation report, String problem) {
        return report.toBuilder()
                .setComplete(problem.isEmpty())
                .setProblem(problem)
                .clearPollingMs()
                .clearPollingClients()
                .build();
    }

    private EventLoop loop() {
        return registry.shards().get(0).loop();
    }
}
