// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster;

import io.roster.proto.cluster.v1.HeldRemovalsRequest;
import io.roster.proto.cluster.v1.HeldRemovalsResult;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.command.EphemeralCommand.ResolveHeldRemovals;
import io.roster.server.core.command.HeldRemovalsDecision;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.state.Registry;
import io.roster.server.operator.MemberView;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends an operator's decision about removals that are held back to all connected members: each of them holds back what it would
 * remove itself. Thread: any.
 */
final class SharedDecisions {

    private static final long TIMEOUT_MS = 3_000;

    private final CommandExecutor next;
    private final Membership membership;
    private final Map<String, GrpcTransport> transports;
    private final Registry registry;

    /**
     * @param next executes the commands on this server
     */
    SharedDecisions(
            CommandExecutor next, Membership membership, Map<String, GrpcTransport> transports, Registry registry) {
        this.next = next;
        this.membership = membership;
        this.transports = transports;
        this.registry = registry;
    }

    /** What another member has done: whether it had held removals, or that it did not answer. */
    private record Answer(String member, boolean isApplied, boolean isMissing) {}

    /** See {@link CommandExecutor}. */
    <T extends @Nullable Object> void share(RegistryCommand<T> command, Ack<T> ack) {
        if (!(command instanceof ResolveHeldRemovals decision)) {
            next.execute(command, ack);
            return;
        }
        List<CompletableFuture<Answer>> answers = ask(decision);
        next.execute(command, outcome -> {
            var unused = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                    .thenAccept(done -> ack.done(combined(
                            decision,
                            outcome,
                            answers.stream().map(CompletableFuture::join).toList())));
        });
    }

    private List<CompletableFuture<Answer>> ask(ResolveHeldRemovals decision) {
        HeldRemovalsRequest request = HeldRemovalsRequest.newBuilder()
                .setService(ClaimMapper.stored(decision.service()))
                .setRemove(decision.decision() == HeldRemovalsDecision.REMOVE)
                .build();
        List<CompletableFuture<Answer>> answers = new ArrayList<>();
        for (MemberView member : membership.views()) {
            GrpcTransport transport = transports.get(member.name());
            if (member.state() == MemberView.State.CONNECTED && transport != null) {
                answers.add(transport
                        .resolveHeldRemovals(request, TIMEOUT_MS)
                        .handle((result, failure) ->
                                new Answer(member.name(), failure == null && result.getApplied(), failure != null)));
            }
        }
        return answers;
    }

    /** The decision has taken effect if one of the servers held something back. */
    private <T extends @Nullable Object> Outcome<T> combined(
            ResolveHeldRemovals decision, Outcome<T> here, List<Answer> elsewhere) {
        String missing =
                elsewhere.stream().filter(Answer::isMissing).map(Answer::member).collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            return Outcome.refused(RegistryException.of(
                    RegistryException.Code.UNAVAILABLE,
                    "server " + missing + " did not answer; the others have the decision (expected: repeat it)"));
        }
        return !here.isApplied() && elsewhere.stream().anyMatch(Answer::isApplied)
                ? Outcome.applied(registry.snapshot(decision.service()).revision(), here.value())
                : here;
    }

    /** Another member has sent a decision. */
    static CompletableFuture<HeldRemovalsResult> applyHere(HeldRemovalsRequest request, Registry registry) {
        CompletableFuture<HeldRemovalsResult> result = new CompletableFuture<>();
        registry.apply(
                new ResolveHeldRemovals(
                        ClaimMapper.service(request.getService()),
                        request.getRemove() ? HeldRemovalsDecision.REMOVE : HeldRemovalsDecision.KEEP),
                outcome -> result.complete(HeldRemovalsResult.newBuilder()
                        .setApplied(outcome.isApplied())
                        .build()));
        return result;
    }
}
