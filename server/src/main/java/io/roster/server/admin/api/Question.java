// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.OtherServers;
import java.io.ByteArrayInputStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A call that each server answers about itself, also to the other members. Thread: any. */
public final class Question<Q, R> {

    private final OtherServers others;
    private final MethodDescriptor<Q, R> method;
    private final Function<Q, CompletableFuture<R>> own;

    /** @param own the answer of this server; its caller is authorized already */
    public Question(AdminContext context, MethodDescriptor<Q, R> method, Function<Q, CompletableFuture<R>> own) {
        this.others = context.members().others();
        this.method = method;
        this.own = own;
        others.answer(
                method.getFullMethodName(),
                request -> own.apply(method.parseRequest(new ByteArrayInputStream(request)))
                        .thenApply(Question::bytes));
    }

    public CompletableFuture<R> askHere(Q request) {
        return own.apply(request);
    }

    /** Asks this server first, so that an invalid request reaches no other. */
    public CompletableFuture<Answers<R>> askAll(Q request) {
        return own.apply(request).thenCompose(here -> askOthers(request, here));
    }

    public CompletableFuture<Answers<R>> askOthers(Q request, R here) {
        return askOthers(request).thenApply(answers -> answers.withOwn(here));
    }

    public CompletableFuture<Answers<R>> askOthers(Q request) {
        return others.call(method.getFullMethodName(), bytes(request)).thenApply(this::parse);
    }

    public CompletableFuture<Answers<R>> askOthersWithin(Q request, long timeoutMs) {
        return others.call(method.getFullMethodName(), bytes(request), timeoutMs)
                .thenApply(this::parse);
    }

    private Answers<R> parse(Answers<byte[]> answers) {
        return answers.map((member, response) -> method.parseResponse(new ByteArrayInputStream(response)));
    }

    private static byte[] bytes(Object message) {
        return ((Message) message).toByteArray();
    }
}
