// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.namespaces;

import io.roster.proto.v1.NamespaceUse;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.raft.Namespaces;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Suggestion;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operations about namespaces. A refusal is thrown as a {@link RegistryException}. Thread: any; no method blocks. */
public final class NamespaceOperations {

    private static final Logger log = LoggerFactory.getLogger(NamespaceOperations.class);

    private static final Namespace DEFAULT_NAMESPACE =
            new Namespace(ServiceName.DEFAULT_NAMESPACE, ServiceName.DEFAULT_NAMESPACE, "Default Namespace");

    /** The most namespaces that one answer contains. */
    private static final int MAX_NAMESPACES = 1_000;

    private static final int MAX_LOGGED_CLIENTS = 10;

    private final Namespaces namespaces;
    private final Registry registry;
    private final ConfigStore store;
    private final AccessControl access;
    private final NamespaceClients clients;

    public NamespaceOperations(
            Namespaces namespaces,
            Registry registry,
            ConfigStore store,
            AccessControl access,
            NamespaceClients clients) {
        this.namespaces = namespaces;
        this.registry = registry;
        this.store = store;
        this.access = access;
        this.clients = clients;
    }

    /**
     * The namespaces that operators have created and those that only have services, sorted by id. The default namespace
     * always exists and comes first. Contains only what the caller may see.
     */
    public List<Namespace> list(Caller caller) {
        TreeMap<String, Namespace> all = new TreeMap<>();
        registry.namespaces(MAX_NAMESPACES).forEach(id -> all.put(id, new Namespace(id, id, "")));
        store.configs().namespaces(MAX_NAMESPACES).forEach(id -> all.put(id, new Namespace(id, id, "")));
        namespaces.all().forEach(namespace -> all.put(namespace.id(), namespace));
        all.remove(ServiceName.DEFAULT_NAMESPACE);
        return Stream.concat(
                        Stream.of(DEFAULT_NAMESPACE),
                        all.values().stream().filter(namespace -> access.maySee(caller, namespace.id())))
                .toList();
    }

    /** The ids in that list. */
    public List<String> ids(Caller caller) {
        return list(caller).stream().map(Namespace::id).toList();
    }

    /**
     * Creates, changes or removes a namespace. The default one cannot be changed, and one that has services cannot be
     * removed (FAILED_PRECONDITION).
     */
    public CompletableFuture<Void> execute(Caller caller, NamespaceCommand command) {
        String action = command instanceof NamespaceCommand.Put ? "PutNamespace" : "RemoveNamespace";
        access.authorizeAll(caller, Role.OPERATE, action);
        if (command.id().equals(ServiceName.DEFAULT_NAMESPACE)) {
            throw RegistryException.precondition(ErrorText.DEFAULT_NAMESPACE_FIXED.of());
        }
        if (command instanceof NamespaceCommand.Remove) {
            registry.inheritance().lineage().checkChildless(command.id());
            checkEmpty(command.id());
        } else if (namespaces.all().size() >= MAX_NAMESPACES
                && namespaces.all().stream().noneMatch(present -> present.id().equals(command.id()))) {
            throw RegistryException.exhausted(
                    "namespaces: there are " + MAX_NAMESPACES + " already (expected: at most " + MAX_NAMESPACES + ")");
        }
        if (command instanceof NamespaceCommand.Put put
                && !put.namespace().parent().isEmpty()) {
            checkKnown(caller, put.namespace());
        }
        return namespaces.execute(command).whenComplete((done, failure) -> {
            access.auditOperation(caller, action, command.id(), AuditLog.outcome(failure));
            if (command instanceof NamespaceCommand.Remove && failure == null) {
                // In a stage of its own, so that its failure does not fail the command.
                var unused = CompletableFuture.completedFuture(command.id())
                        .thenCompose(this::use)
                        .thenAccept(use -> warnOfClients(command.id(), use));
            }
        });
    }

    /** The clients that subscribe or listen in a namespace. The caller must be authorized already. */
    CompletableFuture<NamespaceUse> use(String namespace) {
        return clients.of(namespace);
    }

    /** The responses of the Nacos API have no place for them. */
    private static void warnOfClients(String namespace, NamespaceUse use) {
        if (use.getClientsCount() > 0) {
            log.warn(
                    "the deleted namespace {} still has {} clients, for example on {}",
                    namespace,
                    use.getClientsCount() + use.getOmitted(),
                    use.getClientsList().stream()
                            .map(NamespaceUse.Client::getHost)
                            .distinct()
                            .limit(MAX_LOGGED_CLIENTS)
                            .toList());
        }
        if (!use.getProblem().isEmpty()) {
            log.warn("the deleted namespace {} may have unknown clients: {}", namespace, use.getProblem());
        }
    }

    private void checkEmpty(String namespace) {
        Iterator<ServiceName> services = registry.names(namespace, null, null);
        if (services.hasNext()) {
            throw RegistryException.precondition(ErrorText.HAS_SERVICES.of(namespace, services.next()));
        }
        for (ConfigEntry entry : store.configs().after(new ConfigKey(namespace, "", ""))) {
            if (!entry.key().namespace().equals(namespace)) {
                return;
            }
            if (entry.current() != null || !entry.grays().isEmpty() || entry.isRollingOut()) {
                throw RegistryException.precondition(ErrorText.HAS_CONFIGS.of(namespace, entry.key()));
            }
        }
    }

    /** With a mistyped parent, programs would find nothing. */
    private void checkKnown(Caller caller, Namespace child) {
        List<String> known = ids(caller);
        if (!known.contains(child.parent()) && !child.id().equals(child.parent())) {
            throw RegistryException.notFound(
                    ErrorText.NO_SUCH_PARENT.of(child.parent(), Suggestion.of(child.parent(), known)));
        }
    }
}
