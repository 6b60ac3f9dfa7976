// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import com.google.common.collect.Maps;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.roster.server.cluster.member.OtherServers;
import java.io.ByteArrayInputStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A call that each server answers about itself, also to the others. Thread: any. */
public record SharedCall<Q, R>(OtherServers others, MethodDescriptor<Q, R> method) {

    /** Lets this server answer the call with {@code own}, whose caller is authorized already. */
    public static <Q, R> SharedCall<Q, R> of(
            AdminContext context, MethodDescriptor<Q, R> method, Function<Q, CompletableFuture<R>> own) {
        OtherServers others = context.members().others();
        others.answer(
                method.getFullMethodName(),
                request -> own.apply(method.parseRequest(new ByteArrayInputStream(request)))
                        .thenApply(SharedCall::bytes));
        return new SharedCall<>(others, method);
    }

    private static byte[] bytes(Object message) {
        return ((Message) message).toByteArray();
    }

    /** The responses of the other servers by their names; none unless they are wanted. */
    public CompletableFuture<Map<String, R>> ask(Q request, boolean isWanted) {
        return isWanted
                ? others.call(method.getFullMethodName(), bytes(request))
                        .thenApply(all -> Maps.transformValues(
                                all, response -> method.parseResponse(new ByteArrayInputStream(response))))
                : CompletableFuture.completedFuture(Map.of());
    }
}
