// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.namespaces;

import com.google.common.collect.Lists;
import io.roster.proto.v1.DeleteNamespaceResponse;
import io.roster.proto.v1.ListNamespacesResponse;
import io.roster.proto.v1.NamespaceUse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.model.Namespace;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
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
            return namespaces.set(caller, change(request)).thenApply(NamespaceCalls::encoded);
        });
        methods.later(OperatorGrpc.getGetNamespaceUseMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "GetNamespaceUse");
            return namespaces.use(id(request.getId()));
        });
        methods.later(OperatorGrpc.getDeleteNamespaceMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "DeleteNamespace");
            String id = id(request.getId());
            // Clients may stop when they lose what they inherit, so they are looked up first.
            return namespaces
                    .use(id)
                    .thenCompose(use -> namespaces.remove(caller, id).thenApply(done -> deleted(use)));
        });
    }

    private NamespaceChange change(SetNamespaceRequest request) {
        if (request.getCreateOnly() && request.hasExpected()) {
            throw RegistryException.invalid("create_only", true, "false if the request has the field expected");
        }
        var named = request.getNamespace();
        Namespace values = NativeDecoder.within("namespace", () -> decoder.namespace(named));
        return new NamespaceChange(
                values.id(),
                named.hasName() ? values.name() : null,
                named.hasDescription() ? values.description() : null,
                named.hasParent() ? values.parent() : null,
                request.getCreateOnly() ? DeclareService.Condition.NEW : DeclareService.Condition.ALWAYS,
                request.hasExpected() ? asRead(request.getExpected()) : null);
    }

    /** It is only compared, so a limit that was lowered since it was stored does not apply. */
    private static Namespace asRead(io.roster.proto.v1.Namespace read) {
        return new Namespace(read.getId(), read.getName(), read.getDescription(), read.getParent());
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

    private static io.roster.proto.v1.Namespace encoded(Namespace namespace) {
        var message =
                io.roster.proto.v1.Namespace.newBuilder().setId(namespace.id()).setName(namespace.name());
        if (!namespace.description().isEmpty()) {
            message.setDescription(namespace.description());
        }
        return (namespace.parent().isEmpty() ? message : message.setParent(namespace.parent())).build();
    }
}
