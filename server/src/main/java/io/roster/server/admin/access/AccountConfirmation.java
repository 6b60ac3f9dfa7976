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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Waits until a stored change of accounts is in force on all connected members. Thread: any; does not block. */
public record AccountConfirmation(Members members) {

    /**
     * Completes with a warning if members cannot be reached. It leaves out those that are down or still joining,
     * because they serve no client. Fails with UNAVAILABLE if a connected member serves clients without the change.
     */
    public CompletableFuture<List<Sentence>> await() {
        return members.others().awaitApplied().thenApply(this::judge);
    }

    private List<Sentence> judge(Answers<Boolean> applied) {
        String behind = names(member -> !applied.byServer().getOrDefault(member.name(), true)
                && member.info().phase() != MemberInfo.Phase.JOINING);
        if (!behind.isEmpty()) {
            throw RegistryException.unavailable(ErrorText.ACCOUNTS_NOT_APPLIED.of(behind));
        }
        String lost = names(member ->
                member.state() == MemberView.State.LOST || applied.failed().contains(member.name()));
        return lost.isEmpty() ? List.of() : List.of(ErrorText.MEMBERS_KEEP_CREDENTIAL.of(lost));
    }

    private String names(Predicate<MemberView> isMeant) {
        return members.all().stream().filter(isMeant).map(MemberView::name).collect(Collectors.joining(", "));
    }
}
