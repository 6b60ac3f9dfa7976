// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.http;

import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.roster.server.transport.grpc.ProtectedService;
import io.roster.server.transport.http.Router;
import java.util.List;

/**
 * Answers the unary calls of gRPC services over HTTP with the unary part of the Connect protocol
 * (connectrpc.com/docs/protocol): {@code POST /roster.v1.Operator/GetServer} with a message in JSON or protobuf. Calls that
 * change nothing can also be sent with GET. Stateless; thread: any.
 */
public final class HttpCalls {

    private HttpCalls() {}

    public static void addTo(Router router, List<ProtectedService> services) {
        for (ProtectedService service : services) {
            for (ServerMethodDefinition<?, ?> method : service.definition().getMethods()) {
                if (method.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY) {
                    add(router, service, new HttpMethod<>(method));
                }
            }
        }
    }

    private static void add(Router router, ProtectedService service, HttpMethod<?, ?> method) {
        String path = '/' + method.name();
        router.add("POST", path, MessageApi.INSTANCE, service.permission(), method::answerPost);
        if (method.isSafe()) {
            router.add("GET", path, MessageApi.INSTANCE, service.permission(), method::answerGet);
        }
        if (service.ofClients().contains(method.name())) {
            router.acceptAnonymous("POST", path);
            if (method.isSafe()) {
                router.acceptAnonymous("GET", path);
            }
        }
    }
}
