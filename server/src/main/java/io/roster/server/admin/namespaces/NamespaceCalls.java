// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.namespaces;

import com.google.common.collect.Lists;
import io.roster.proto.v1.DeleteNamespaceResponse;
import io.roster.proto.v1.ListNamespacesResponse;
import io.roster.proto.v1.NamespaceUse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Namespace;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;

/** The calls of the Operator service about namespaces. Thread: any. */
public final class NamespaceCalls {

    private final AccessControl access;
    private final NativeDecoder decoder;
    private final NamespaceOperations namespaces;

    public NamespaceCalls(AccessControl access, NativeDecoder decoder, NamespaceOperations namespaces) {
        this.access = access;
        this.decoder = decoder;
        this.namespaces = namespaces;
    }

    public void addTo(UnaryMethods methods) {
        methods.now(OperatorGrpc.getListNamespacesMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "ListNamespaces");
            return ListNamespacesResponse.newBuilder()
                    .addAllNamespaces(Lists.transform(namespaces.list(caller), NamespaceCalls::encoded))
                    .build();
        });
        methods.later(OperatorGrpc.getSetNamespaceMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "SetNamespace");
            Namespace namespace = NativeDecoder.within("namespace", () -> decoder.namespace(request.getNamespace()));
            boolean removesParent =
                    request.getNamespace().hasParent() && namespace.parent().isEmpty();
            NamespaceCommand put = new NamespaceCommand.Put(namespace, DeclareService.Condition.ALWAYS, removesParent);
            return namespaces
                    .execute(caller, put)
                    .thenApply(done -> encoded(namespace.withParent(parentOf(caller, namespace))));
        });
        methods.later(OperatorGrpc.getGetNamespaceUseMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "GetNamespaceUse");
            return namespaces.use(id(request.getId()));
        });
        methods.later(OperatorGrpc.getDeleteNamespaceMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "DeleteNamespace");
            NamespaceCommand remove = new NamespaceCommand.Remove(id(request.getId()));
            // Clients may stop when they lose what they inherit, so they are looked up first.
            return namespaces
                    .use(remove.id())
                    .thenCompose(use -> namespaces.execute(caller, remove).thenApply(done -> deleted(use)));
        });
    }

    private String id(String id) {
        if (id.isEmpty()) {
            throw RegistryException.invalid("id", "", "the id of a namespace");
        }
        return decoder.limits().namespace(id);
    }

    private static DeleteNamespaceResponse deleted(NamespaceUse use) {
        return use.equals(NamespaceUse.getDefaultInstance())
                ? DeleteNamespaceResponse.getDefaultInstance()
                : DeleteNamespaceResponse.newBuilder().setUse(use).build();
    }

    /** The parent that a namespace has now, or empty. */
    private String parentOf(Caller caller, Namespace namespace) {
        return namespaces.list(caller).stream()
                .filter(each -> each.id().equals(namespace.id()))
                .map(Namespace::parent)
                .findAny()
                .orElse("");
    }

    private static io.roster.proto.v1.Namespace encoded(Namespace namespace) {
        var message = io.roster.proto.v1.Namespace.newBuilder()
                .setId(namespace.id())
                .setName(namespace.name())
                .setDescription(namespace.description());
        return (namespace.parent().isEmpty() ? message : message.setParent(namespace.parent())).build();
    }
}
