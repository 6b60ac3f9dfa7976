// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.cluster.v1.Question;
import io.roster.server.loop.EventLoop;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the registrations of members that this server has not reached since its start: from the other members, or from its own disk.
 * While another member has them first hand, this server follows that member's copy, so both remove the same. Confined to the loop of the
 * links.
 */
final class SecondHandCopies {

    private static final Logger log = LoggerFactory.getLogger(SecondHandCopies.class);

    /** Each answer has all registrations of a member. */
    private static final long ASK_MS = 5_000;

    private final EventLoop loop;
    private final List<Link> links;
    private final Map<String, List<FormerClaims>> saved;

    /**
     * @param links the present links, as they change
     * @param saved what this server had of each member before its start
     */
    SecondHandCopies(EventLoop loop, List<Link> links, Map<String, List<FormerClaims>> saved) {
        this.loop = loop;
        this.links = links;
        this.saved = new HashMap<>(saved);
    }

    /** Asks the connected members, now and from now on. Completes on the loop when their first answers are in use. */
    CompletableFuture<Void> ask() {
        return CompletableFuture.allOf(links.stream()
                        .filter(Link::needsSecondHand)
                        .map(this::ask)
                        .toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(
                        () -> {
                            saved.clear();
                            loop.after(ASK_MS, () -> {
                                var unused = ask();
                            });
                        },
                        loop::execute);
    }

    private CompletableFuture<Void> ask(Link missing) {
        Question question =
                Question.newBuilder().setCopyOf(missing.member().name()).build();
        List<CompletableFuture<List<FormerClaims>>> answers = links.stream()
                .filter(Link::isDirect)
                .map(link -> link.transport().askForClaims(question, ASK_MS).exceptionally(noAnswer -> List.of()))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(
                        () -> use(
                                missing,
                                answers.stream()
                                        .map(CompletableFuture::join)
                                        .filter(parts -> !parts.isEmpty() && isUseful(parts.get(0), missing.copy()))
                                        .min(Comparator.comparingLong(
                                                parts -> parts.get(0).getAgeMs()))
                                        .orElse(null)),
                        loop::execute);
    }

    /** An older copy never replaces a newer one. Two servers must not keep a second-hand copy alive for each other. */
    private static boolean isUseful(FormerClaims offered, @Nullable MemberCopy present) {
        long toleranceMs = offered.getSecondHand() ? -ASK_MS : ASK_MS;
        return offered.getKnown()
                && (present == null || offered.getAgeMs() < present.head().getAgeMs() + toleranceMs);
    }

    private void use(Link missing, @Nullable List<FormerClaims> ofOthers) {
        List<FormerClaims> own = saved.get(missing.member().name());
        boolean isOwnBetter = ofOthers == null
                || (own != null && MemberCopy.isSavedNewer(own.get(0).getAgeMs(), ofOthers.get(0)));
        List<FormerClaims> best = isOwnBetter ? own : ofOthers;
        if (best != null && missing.needsSecondHand()) {
            try {
                missing.runs().useSecondHand(best);
            } catch (IllegalArgumentException malformed) {
                log.warn(
                        "a replica of the registrations of {} cannot be read: {}",
                        missing.member(),
                        malformed.getMessage());
            }
        }
    }
}
