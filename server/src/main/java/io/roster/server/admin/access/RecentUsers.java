// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.access;

import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.LoginService;
import io.roster.server.security.principal.Principal;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Asks the members whether they have seen a user of an identity provider. Roster has no list of these users, so this is
 * its only way to notice a misspelled name. Thread: any.
 */
public final class RecentUsers {

    private static final long TIMEOUT_MS = 2_000;

    /** Each task looks through all recent names. */
    private static final Purpose SEARCHES = Purpose.operatorCalls("recent-users");

    private final Question<String, Boolean> question;

    public RecentUsers(AccessControl access, OtherServers others, Workers workers) {
        Lane lane = workers.open(SEARCHES);
        this.question = new Question<>(
                others, "HasSeenUser", Encoding.TEXT, Encoding.FLAG, name -> lane.submit(() -> hasSeen(access, name)));
    }

    /** Whether a name is of a provider, and no member confirms it. Never fails. */
    CompletableFuture<Boolean> isUnknown(String name) {
        if (Principal.providerOf(name).isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        return question.askHere(name)
                .thenCombine(
                        question.askOthersWithin(name, TIMEOUT_MS),
                        (here, others) -> !here && !others.values().contains(true))
                .exceptionally(busy -> true);
    }

    private static boolean hasSeen(AccessControl access, String name) {
        LoginService logins = access.logins();
        return logins != null
                && access.revoker()
                        .appliesToAny(
                                name,
                                Stream.concat(
                                        logins.recentUsers(),
                                        access.authenticator().recentUsers()));
    }
}
