// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.namespaces;

import io.roster.proto.v1.NamespaceUse;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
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
import java.util.Objects;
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

    /** How often a change is tried while others change the same namespace. */
    private static final int ATTEMPTS = 5;

    private static final String PUT = "PutNamespace";
    private static final String REMOVE = "RemoveNamespace";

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
        registry.namespaces(MAX_NAMESPACES).forEach(id -> all.put(id, Namespace.plain(id)));
        store.configs().namespaces(MAX_NAMESPACES).forEach(id -> all.put(id, Namespace.plain(id)));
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
     * Creates a namespace or changes some of its fields, and completes with the result. A concurrent change of another
     * field is kept. The default namespace cannot be changed (FAILED_PRECONDITION).
     */
    public CompletableFuture<Namespace> set(Caller caller, NamespaceChange change) {
        checkPut(caller, change.id());
        String parent = change.parent();
        if (parent != null && !parent.isEmpty()) {
            checkKnown(caller, change.id(), parent);
        }
        return audited(caller, PUT, change.id(), write(caller, change, ATTEMPTS))
                .thenApply(written -> Objects.requireNonNullElse(namespaces.find(change.id()), written));
    }

    /** Creates a namespace. ALREADY_EXISTS only if an operator has created it, not if it only has services. */
    public CompletableFuture<Void> create(Caller caller, Namespace namespace) {
        checkPut(caller, namespace.id());
        NamespaceCommand put = new NamespaceCommand.Put(namespace, DeclareService.Condition.NEW);
        return audited(caller, PUT, namespace.id(), namespaces.execute(put));
    }

    /** Removes a namespace. FAILED_PRECONDITION for the default one, and for one that is not empty. */
    public CompletableFuture<Void> remove(Caller caller, String id) {
        checkChange(caller, REMOVE, id);
        registry.inheritance().lineage().checkChildless(id);
        checkEmpty(id);
        return audited(caller, REMOVE, id, namespaces.execute(new NamespaceCommand.Remove(id)))
                .thenRun(() -> {
                    // In a stage of its own, so that its failure does not fail the command.
                    var unused = CompletableFuture.completedFuture(id)
                            .thenCompose(this::use)
                            .thenAccept(use -> warnOfClients(id, use));
                });
    }

    private void checkChange(Caller caller, String action, String id) {
        access.authorizeAll(caller, Role.OPERATE, action);
        if (id.equals(ServiceName.DEFAULT_NAMESPACE)) {
            throw RegistryException.precondition(ErrorText.DEFAULT_NAMESPACE_FIXED.of());
        }
    }

    private void checkPut(Caller caller, String id) {
        checkChange(caller, PUT, id);
        if (namespaces.all().size() >= MAX_NAMESPACES && namespaces.find(id) == null) {
            throw RegistryException.exhausted(
                    "namespaces: there are " + MAX_NAMESPACES + " already (expected: at most " + MAX_NAMESPACES + ")");
        }
    }

    /** When the log rejects a command, this server has applied all earlier ones, so the next attempt builds on them. */
    private CompletableFuture<Namespace> write(Caller caller, NamespaceChange change, int attempts) {
        return CompletableFuture.completedFuture(change.id())
                .thenApply(id -> change.on(namespaces.find(id), ids(caller).contains(id)))
                .thenCompose(put -> namespaces
                        .execute(put)
                        .thenApply(done -> put.namespace())
                        .exceptionallyCompose(failure -> isOutdated(failure) && attempts > 1
                                ? write(caller, change, attempts - 1)
                                : CompletableFuture.failedFuture(failure)));
    }

    private static boolean isOutdated(Throwable failure) {
        return Futures.cause(failure) instanceof RegistryException rejection
                && (rejection.code() == RegistryException.Code.ABORTED
                        || rejection.code() == RegistryException.Code.ALREADY_EXISTS);
    }

    private <T> CompletableFuture<T> audited(Caller caller, String action, String id, CompletableFuture<T> change) {
        return change.whenComplete(
                (done, failure) -> access.auditOperation(caller, action, id, AuditLog.outcome(failure)));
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
    private void checkKnown(Caller caller, String child, String parent) {
        List<String> known = ids(caller);
        if (!known.contains(parent) && !child.equals(parent)) {
            throw RegistryException.notFound(ErrorText.NO_SUCH_PARENT.of(parent, Suggestion.of(parent, known)));
        }
    }
}
