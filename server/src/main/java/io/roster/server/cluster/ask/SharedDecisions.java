// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.ask;

import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.HeldRemovalsRequest;
import io.roster.proto.cluster.v1.HeldRemovalsResult;
import io.roster.server.cluster.copy.Membership;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.command.EphemeralCommand.ResolveHeldRemovals;
import io.roster.server.core.command.HeldRemovalsDecision;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.StoredMapper;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends an operator's decision about removals that are held back to all connected members: each of them holds back what it would
 * remove itself. Thread: any.
 */
public final class SharedDecisions {

    private static final long TIMEOUT_MS = 3_000;

    private final CommandExecutor next;
    private final Membership membership;
    private final MemberCalls calls;
    private final Registry registry;

    /**
     * @param next executes the commands on this server
     */
    public SharedDecisions(CommandExecutor next, Membership membership, MemberCalls calls, Registry registry) {
        this.next = next;
        this.membership = membership;
        this.calls = calls;
        this.registry = registry;
    }

    /** See {@link CommandExecutor}. */
    public <T extends @Nullable Object> void share(RegistryCommand<T> command, Ack<T> ack) {
        if (!(command instanceof ResolveHeldRemovals decision)) {
            next.execute(command, ack);
            return;
        }
        HeldRemovalsRequest request = HeldRemovalsRequest.newBuilder()
                .setService(StoredMapper.name(decision.service()))
                .setRemove(decision.decision() == HeldRemovalsDecision.REMOVE)
                .build();
        var answers = calls.ask(
                membership.view().connected(), ClusterGrpc.getResolveHeldRemovalsMethod(), request, TIMEOUT_MS);
        next.execute(command, outcome -> {
            var unused = answers.thenAccept(elsewhere -> ack.done(combined(decision, outcome, elsewhere)));
        });
    }

    /** The decision has taken effect if one of the servers held something back. */
    private <T extends @Nullable Object> Outcome<T> combined(
            ResolveHeldRemovals decision, Outcome<T> here, MemberCalls.Answers<HeldRemovalsResult> elsewhere) {
        String missing = String.join(", ", elsewhere.missing());
        if (!missing.isEmpty()) {
            return Outcome.refused(RegistryException.unavailable(
                    "server " + missing + " did not answer; the others have the decision (expected: repeat it)"));
        }
        return !here.isApplied() && elsewhere.given().values().stream().anyMatch(HeldRemovalsResult::getApplied)
                ? Outcome.applied(registry.snapshot(decision.service()).revision(), here.value())
                : here;
    }

    /** Another member has sent a decision. */
    static CompletableFuture<HeldRemovalsResult> applyHere(HeldRemovalsRequest request, Registry registry) {
        CompletableFuture<HeldRemovalsResult> result = new CompletableFuture<>();
        registry.apply(
                new ResolveHeldRemovals(
                        StoredMapper.name(request.getService()),
                        request.getRemove() ? HeldRemovalsDecision.REMOVE : HeldRemovalsDecision.KEEP),
                outcome -> result.complete(HeldRemovalsResult.newBuilder()
                        .setApplied(outcome.isApplied())
                        .build()));
        return result;
    }
}
