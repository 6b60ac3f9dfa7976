// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.server;

import io.roster.server.admin.namespaces.NamespaceChange;
import io.roster.server.admin.namespaces.NamespaceOperations;
import io.roster.server.config.ConfigStore;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.Parameters;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The namespaces. Thread: any. */
final class NacosNamespaceCalls {

    private static final int GLOBAL = 0;
    private static final int QUOTA = 200;
    private static final String DESCRIPTION = "namespaceDesc";

    /** In what the versions of the API differ. */
    enum Version {
        VERSIONS_1_AND_2(2, ErrorCode.NAMESPACE_ILLEGAL),
        VERSION_3(1, ErrorCode.NAMESPACE_EXISTS);

        /** The type of a namespace that an operator has created. */
        private final int customType;

        private final ErrorCode duplicate;

        Version(int customType, ErrorCode duplicate) {
            this.customType = customType;
            this.duplicate = duplicate;
        }
    }

    private final NamespaceOperations namespaceOperations;
    private final FormReader reader;
    private final ConfigStore store;
    private final Version version;

    NacosNamespaceCalls(
            NamespaceOperations namespaceOperations, FormReader reader, ConfigStore store, Version version) {
        this.namespaceOperations = namespaceOperations;
        this.reader = reader;
        this.store = store;
        this.version = version;
    }

    private record Item(
            String namespace,
            String namespaceShowName,
            @Nullable String namespaceDesc,
            int quota,
            int configCount,
            int type) {}

    /**
     * A namespace in an answer.
     *
     * @param publicId the id that the default namespace has in this version of the API
     */
    private Item item(Namespace namespace, String publicId) {
        boolean isPublic = namespace.id().equals(ServiceName.DEFAULT_NAMESPACE);
        return new Item(
                isPublic ? publicId : namespace.id(),
                namespace.name(),
                namespace.description().isEmpty() ? null : namespace.description(),
                QUOTA,
                store.configs().count(namespace.id(), ""),
                isPublic ? GLOBAL : version.customType);
    }

    /** Version 1: all namespaces, one of them, or whether one exists. */
    void list(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        if (parameters.flag("checkNamespaceIdExist", false)) {
            exchange.json(200, find(exchange, parameters.required("customNamespaceId")) != null);
        } else if ("all".equals(parameters.text("show", ""))) {
            exchange.json(200, item(existing(exchange, parameters.text("namespaceId", "")), ""));
        } else {
            exchange.data(new ErrorCode.Reply(200, null, items(exchange, "")));
        }
    }

    /** Versions 2 and 3. */
    void listWrapped(Exchange exchange) {
        exchange.data(items(exchange, ServiceName.DEFAULT_NAMESPACE));
    }

    private List<Item> items(Exchange exchange, String publicId) {
        return namespaceOperations.list(exchange.caller()).stream()
                .map(namespace -> item(namespace, publicId))
                .toList();
    }

    private @Nullable Namespace find(Exchange exchange, String id) {
        String wanted = reader.namespaceId(id);
        return namespaceOperations.list(exchange.caller()).stream()
                .filter(namespace -> namespace.id().equals(wanted))
                .findAny()
                .orElse(null);
    }

    private Namespace existing(Exchange exchange, String id) {
        Namespace found = find(exchange, id);
        if (found == null) {
            throw notFound(id);
        }
        return found;
    }

    private static NacosError notFound(String id) {
        return NacosError.of(404, ErrorCode.NAMESPACE_NOT_FOUND, "namespaceId [ " + id + " ] not exist");
    }

    void get(Exchange exchange) {
        exchange.data(
                item(existing(exchange, exchange.parameters().text("namespaceId", "")), ServiceName.DEFAULT_NAMESPACE));
    }

    /** Whether a namespace exists: 1 or 0. */
    void check(Exchange exchange) {
        String id = exchange.parameters().required("namespaceId");
        exchange.data(find(exchange, id) == null ? 0 : 1);
    }

    /** The same for the console API, in which a blank id asks for a generated one. */
    void exists(Exchange exchange) {
        String id = exchange.parameters().find("customNamespaceId");
        exchange.data(id != null && find(exchange, id) != null);
    }

    void create(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        String given = parameters.text("customNamespaceId", parameters.text("namespaceId", ""));
        String id = given.isBlank() ? UUID.randomUUID().toString() : given;
        Namespace namespace =
                reader.limits().namespace(id, parameters.required("namespaceName"), parameters.text(DESCRIPTION, ""));
        answer(exchange, namespace.id(), namespaceOperations.create(exchange.caller(), namespace));
    }

    /** Version 1 has other names for the parameters. An omitted description stays, and a blank one is emptied. */
    void update(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        String id = parameters.text("namespace", parameters.text("namespaceId", ""));
        if (id.isEmpty()) {
            throw HttpError.missing("namespaceId");
        }
        String name = parameters.text("namespaceShowName", parameters.text("namespaceName", ""));
        if (name.isEmpty()) {
            throw HttpError.missing("namespaceName");
        }
        Namespace values = reader.limits().namespace(id, name, parameters.text(DESCRIPTION, ""));
        String description = parameters.values().containsKey(DESCRIPTION) ? values.description() : null;
        NamespaceChange change = new NamespaceChange(
                values.id(), values.name(), description, null, DeclareService.Condition.EXISTING, null);
        answer(exchange, values.id(), namespaceOperations.set(exchange.caller(), change));
    }

    void delete(Exchange exchange) {
        String id = reader.namespaceId(exchange.parameters().required("namespaceId"));
        answer(exchange, id, namespaceOperations.remove(exchange.caller(), id));
    }

    private void answer(Exchange exchange, String id, CompletableFuture<?> applied) {
        exchange.answerWhenDone(applied, failure -> {
            RegistryException.Code code = failure instanceof RegistryException rejection ? rejection.code() : null;
            if (code == RegistryException.Code.NOT_FOUND) {
                throw notFound(id);
            } else if (code != RegistryException.Code.ALREADY_EXISTS) {
                Futures.rethrow(failure);
                exchange.data(true);
            } else if (exchange.api() == NacosApi.WRAPPED) {
                throw NacosError.badRequest(version.duplicate, "namespaceId [" + id + "] already exist");
            } else {
                // Version 1 answers a duplicate with false.
                exchange.json(200, false);
            }
        });
    }
}
