// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.proto.cluster.v1.LogStatusRequest;
import io.roster.server.outcome.Futures;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Asks the other members about their Raft logs, without waiting for silent ones that are not needed. Thread: any. */
public final class LogStatuses {

    private static final long TIMEOUT_MS = 2_000;
    private static final LogCall QUESTION = LogCall.newBuilder()
            .setStatus(LogStatusRequest.getDefaultInstance())
            .build();

    private LogStatuses() {}

    /** Completes with the answers by member, as soon as they suffice or no more can come. Never fails. */
    public static CompletableFuture<Map<String, LogStatus>> ask(
            LogPeers peers, Collection<String> others, Predicate<Map<String, LogStatus>> suffice) {
        Map<String, LogStatus> answers = new ConcurrentHashMap<>();
        CompletableFuture<Map<String, LogStatus>> result = new CompletableFuture<>();
        Runnable hasEnded = Futures.afterCalls(others.size() + 1, () -> result.complete(answers));
        for (String member : others) {
            var unused = peers.call(member, QUESTION, TIMEOUT_MS)
                    .thenAccept(answer -> {
                        answers.put(member, answer.getStatus());
                        if (suffice.test(answers)) {
                            result.complete(answers);
                        }
                    })
                    .whenComplete((done, silence) -> hasEnded.run());
        }
        hasEnded.run();
        return result;
    }
}
