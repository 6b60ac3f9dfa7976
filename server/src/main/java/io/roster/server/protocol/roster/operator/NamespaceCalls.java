// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.operator;

import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.DeleteNamespaceRequest;
import io.roster.proto.v1.DeleteNamespaceResponse;
import io.roster.proto.v1.ListNamespacesRequest;
import io.roster.proto.v1.ListNamespacesResponse;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Namespace;
import io.roster.server.operator.OperatorService;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.call.NativeDecoder;
import io.roster.server.protocol.roster.call.UnaryReplies;
import io.roster.server.security.Caller;

/** The calls of the Operator service about namespaces. Thread: any. */
final class NamespaceCalls {

    private final OperatorService operator;
    private final NativeDecoder decoder;

    NamespaceCalls(OperatorService operator, NativeDecoder decoder) {
        this.operator = operator;
        this.decoder = decoder;
    }

    void listNamespaces(ListNamespacesRequest request, StreamObserver<ListNamespacesResponse> call, Caller caller) {
        operator.authorize(caller, "ListNamespaces");
        ListNamespacesResponse.Builder answer = ListNamespacesResponse.newBuilder();
        operator.namespaces(caller).forEach(each -> answer.addNamespaces(OperatorEncoder.namespace(each)));
        UnaryReplies.answer(call, answer.build());
    }

    void setNamespace(SetNamespaceRequest request, StreamObserver<io.roster.proto.v1.Namespace> call, Caller caller) {
        operator.authorize(caller, "SetNamespace");
        Namespace namespace = UnaryReplies.within("namespace", () -> decoder.namespace(request.getNamespace()));
        operator.execute(
                caller,
                new NamespaceCommand.Put(namespace, DeclareService.Condition.ALWAYS),
                UnaryReplies.answering(call, outcome -> OperatorEncoder.namespace(namespace)));
    }

    void deleteNamespace(DeleteNamespaceRequest request, StreamObserver<DeleteNamespaceResponse> call, Caller caller) {
        operator.authorize(caller, "DeleteNamespace");
        if (request.getId().isEmpty()) {
            throw RegistryException.invalid("id", "", "the id of a namespace");
        }
        operator.execute(
                caller,
                new NamespaceCommand.Remove(decoder.limits().namespace(request.getId())),
                UnaryReplies.answering(call, outcome -> DeleteNamespaceResponse.getDefaultInstance()));
    }
}
