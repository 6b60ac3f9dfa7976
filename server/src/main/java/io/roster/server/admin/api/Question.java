// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import io.grpc.MethodDescriptor;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A call that each server answers about itself. Thread: any. */
public final class Question<Q, R> {

    private final Members members;
    private final Function<Q, CompletableFuture<R>> own;
    private final SharedCall<Q, R> shared;

    /**
     * What the servers have answered.
     *
     * @param byServer by their names, this one first with an empty name
     * @param problem empty if all have answered
     */
    public record Answers<R>(Map<String, R> byServer, String problem) {}

    /** @param own the answer of this server; its caller is authorized already */
    public Question(AdminContext context, MethodDescriptor<Q, R> method, Function<Q, CompletableFuture<R>> own) {
        this.members = context.members();
        this.own = own;
        this.shared = SharedCall.of(context, method, own);
    }

    public CompletableFuture<R> askHere(Q request) {
        return own.apply(request);
    }

    public CompletableFuture<Answers<R>> askAll(Q request) {
        return own.apply(request).thenCompose(here -> askOthers(request, here));
    }

    public CompletableFuture<Answers<R>> askOthers(Q request, R here) {
        return shared.ask(request, true).thenApply(others -> {
            Map<String, R> all = new TreeMap<>(others);
            all.put("", here);
            List<String> silent = members.all().stream()
                    .filter(each -> each.state() != MemberView.State.SELF && !others.containsKey(each.name()))
                    .map(MemberView::name)
                    .toList();
            return new Answers<>(all, silent.isEmpty() ? "" : "no answer from " + String.join(", ", silent));
        });
    }
}
