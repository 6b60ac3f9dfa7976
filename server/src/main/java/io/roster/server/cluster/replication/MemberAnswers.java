// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import com.google.common.collect.Iterators;
import io.grpc.Status;
import io.roster.proto.cluster.v1.Answer;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.cluster.v1.FormerClaimsRequest;
import io.roster.proto.cluster.v1.Question;
import io.roster.server.loop.EventLoop;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Answers the questions of other members. Thread: any; long answers are made by the given executor.
 *
 * @param links those to present and former members; called on the loop
 */
public record MemberAnswers(EventLoop loop, Supplier<Stream<Link>> links, HeldCopies held) {

    public CompletableFuture<Iterator<Answer>> answer(Question question, Executor slow) {
        return switch (question.getBodyCase()) {
            case COPY_OF -> claims(() -> copies(question.getCopyOf(), question.getCopyOf()), slow);
            case HELD_RUN -> claims(() -> Stream.of(held.heldHere(question.getHeldRun())), slow);
            case CHECK_RESULT, SUBSCRIBERS_OF, OPERATOR_CALL, MEMBERS, BODY_NOT_SET ->
                CompletableFuture.failedFuture(Status.UNIMPLEMENTED
                        .withDescription("this server does not know the request of a newer member; upgrade this server")
                        .asRuntimeException());
        };
    }

    /** What is known first hand of the last run of a member that starts. */
    public CompletableFuture<Iterator<FormerClaims>> formerClaims(FormerClaimsRequest request, Executor slow) {
        String nodeName = request.getNodeName().isEmpty() ? request.getMember() : request.getNodeName();
        return newest(
                () -> copies(request.getMember(), nodeName)
                        .filter(copy -> !copy.head().getSecondHand())
                        .map(MemberCopy::forRestart),
                slow);
    }

    private Stream<MemberCopy> copies(String member, String nodeName) {
        return links.get()
                .filter(link -> link.member().name().equals(member)
                        || MemberMapper.nodeName(link.member(), link.runs().known())
                                .equals(nodeName))
                .map(Link::copy)
                .filter(Objects::nonNull);
    }

    private CompletableFuture<Iterator<Answer>> claims(Supplier<Stream<MemberCopy>> copies, Executor slow) {
        return newest(copies, slow)
                .thenApply(parts -> Iterators.transform(
                        parts, part -> Answer.newBuilder().setClaims(part).build()));
    }

    private CompletableFuture<Iterator<FormerClaims>> newest(Supplier<Stream<MemberCopy>> copies, Executor slow) {
        return CompletableFuture.supplyAsync(
                        () -> copies.get()
                                .min(Comparator.comparingLong(
                                        copy -> copy.head().getAgeMs())),
                        loop::execute)
                .thenApplyAsync(found -> found.map(MemberCopy::messages).orElseGet(Collections::emptyIterator), slow);
    }
}
