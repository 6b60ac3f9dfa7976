// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import com.google.common.collect.Maps;
import io.grpc.MethodDescriptor;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.replication.ClusterView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The connections to the other members, and the one way to ask several of them something. Thread: any. */
public final class MemberCalls {

    private final Map<String, GrpcTransport> transports = new ConcurrentHashMap<>();
    private final Function<Member, GrpcTransport> connect;
    private volatile boolean isClosed;

    public MemberCalls(Function<Member, GrpcTransport> connect) {
        this.connect = connect;
    }

    /** The connection to a member, which is made if there is none. */
    public GrpcTransport transport(Member member) {
        return transports.compute(
                member.name(),
                (name, present) -> present == null || present.isClosed() ? connect.apply(member) : present);
    }

    /** The connections to all present and former members. */
    public Map<String, GrpcTransport> all() {
        return transports;
    }

    /** Asks one member. */
    <Q, A> CompletableFuture<A> ask(String member, MethodDescriptor<Q, A> method, Q question, long timeoutMs) {
        return ask(
                member, transport -> transport.call(method, question, timeoutMs).thenApply(parts -> parts.get(0)));
    }

    <A> CompletableFuture<A> ask(String member, Function<GrpcTransport, CompletableFuture<A>> call) {
        GrpcTransport transport = transports.get(member);
        return transport == null
                ? CompletableFuture.failedFuture(new IOException(member + " does not belong to the cluster"))
                : call.apply(transport);
    }

    /** The same for a server that may have no replication stream, such as a new or a former member. */
    <A> CompletableFuture<A> reach(String server, Function<GrpcTransport, CompletableFuture<A>> call) {
        GrpcTransport present = transports.get(server);
        if (!isClosed && (present == null || present.isClosed())) {
            Member.parse(server).ifPresent(this::transport);
        }
        return ask(server, call);
    }

    /** Asks several members at once. Never fails. */
    <Q, A> CompletableFuture<Answers<A>> ask(
            Collection<String> members, MethodDescriptor<Q, A> method, Q question, long timeoutMs) {
        return gather(
                members,
                List.of(),
                member -> reach(
                        member,
                        transport -> transport.call(method, question, timeoutMs).thenApply(parts -> parts.get(0))));
    }

    /** Asks all other members; those that are not connected count as silent at once. Never fails. */
    <Q, A> CompletableFuture<Answers<A>> askAll(
            ClusterView view, MethodDescriptor<Q, A> method, Q question, long timeoutMs) {
        return gather(view.connected(), view.disconnected(), member -> ask(member, method, question, timeoutMs));
    }

    /** The same for a question that is answered in parts. */
    <A> CompletableFuture<Answers<A>> askAll(ClusterView view, Function<GrpcTransport, CompletableFuture<A>> call) {
        return gather(view.connected(), view.disconnected(), member -> ask(member, call));
    }

    private static <A> CompletableFuture<Answers<A>> gather(
            Collection<String> members, List<String> disconnected, Function<String, CompletableFuture<A>> ask) {
        Map<String, CompletableFuture<A>> asked = Maps.toMap(members, ask::apply);
        return CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
                .handle((all, failure) -> {
                    Answers<A> answers = new Answers<>(new LinkedHashMap<>(), new ArrayList<>(), disconnected);
                    asked.forEach((member, answer) -> {
                        if (answer.isCompletedExceptionally()) {
                            answers.failed().add(member);
                        } else {
                            answers.byServer().put(member, answer.join());
                        }
                    });
                    return answers;
                });
    }

    public void close() {
        isClosed = true;
        transports.values().forEach(GrpcTransport::close);
    }
}
