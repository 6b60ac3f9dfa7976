// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.access;

import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Template;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Waits until a stored change of accounts is in force on the members that may serve clients. A member serves none while
 * it is joining, or when it has said that it stops or its port refuses connections. Silence proves neither. Thread: any;
 * does not block.
 */
record AccountConfirmation(Members members) {

    /**
     * For a change that revokes no credential. Completes with a warning if members cannot be reached. Fails with
     * UNAVAILABLE if a connected member serves clients without the change.
     */
    CompletableFuture<List<Sentence>> await() {
        return members.others().awaitApplied().thenApply(applied -> {
            String behind =
                    names(member -> mayServe(member) && !applied.byServer().getOrDefault(member.name(), true));
            if (!behind.isEmpty()) {
                throw RegistryException.unavailable(ErrorText.ACCOUNTS_NOT_APPLIED.of(behind));
            }
            String lost = unconfirmed(applied);
            return lost.isEmpty() ? List.of() : List.of(ErrorText.MEMBERS_KEEP_CREDENTIAL.of(lost));
        });
    }

    /**
     * For a revocation. Fails with UNAVAILABLE unless all these members confirm it. It asks twice, because a member may
     * have just stopped or reconnected.
     *
     * @param problem the error, given the names of the members
     */
    CompletableFuture<Void> require(Template problem) {
        return askAll().thenCompose(first -> first.isEmpty()
                        ? CompletableFuture.completedFuture(first)
                        : members.whenSettled().thenCompose(settled -> askAll()))
                .thenAccept(unconfirmed -> {
                    if (!unconfirmed.isEmpty()) {
                        throw RegistryException.unavailable(problem.of(unconfirmed));
                    }
                });
    }

    /** Completes with the names of the members that have not confirmed. */
    private CompletableFuture<String> askAll() {
        return members.others().awaitApplied().thenApply(this::unconfirmed);
    }

    private String unconfirmed(Answers<Boolean> applied) {
        return names(member -> mayServe(member) && !applied.byServer().getOrDefault(member.name(), false));
    }

    /** Whether another member may serve clients. A lost one may have finished joining since. */
    private static boolean mayServe(MemberView member) {
        return switch (member.state()) {
            case SELF, ENDED -> false;
            case LOST -> true;
            case CONNECTED, COPYING -> member.info().phase() != MemberInfo.Phase.JOINING;
        };
    }

    private String names(Predicate<MemberView> isMeant) {
        return members.all().stream().filter(isMeant).map(MemberView::name).collect(Collectors.joining(", "));
    }
}
