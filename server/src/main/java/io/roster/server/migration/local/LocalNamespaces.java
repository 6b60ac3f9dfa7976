// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.local;

import io.roster.server.config.ConfigStore;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.state.Registry;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.storage.raft.Namespaces;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Reads and changes the namespaces of this server. Thread: any but an event loop. */
public final class LocalNamespaces {

    public static final int MAX_NAMESPACES = 1_000;

    private final Namespaces namespaces;
    private final Registry registry;
    private final ConfigStore configs;
    private final ChangeJournal journal;
    private final AuditLog audit;

    public LocalNamespaces(
            Namespaces namespaces, Registry registry, ConfigStore configs, ChangeJournal journal, AuditLog audit) {
        this.namespaces = namespaces;
        this.registry = registry;
        this.configs = configs;
        this.journal = journal;
        this.audit = audit;
    }

    /** Writes a value of the source, which does not count as a change made here. */
    public void copy(NamespaceCommand command) {
        Blocking.await(namespaces.execute(command, journal.newCopyKey()));
        String action = command instanceof NamespaceCommand.Remove ? "RemoveNamespace" : "PutNamespace";
        audit.changedByServer("Migration." + action, command.id(), List.of());
    }

    /** Those that were created. */
    public List<Namespace> created() {
        return namespaces.all();
    }

    /** Whether this server keeps durable data. */
    public boolean canBeCreated() {
        return !namespaces.equals(Namespaces.NONE);
    }

    /** The namespaces that were created, or have something. */
    public Set<String> ids() {
        Set<String> ids = new TreeSet<>(registry.namespaces(MAX_NAMESPACES));
        namespaces.all().forEach(each -> ids.add(each.id()));
        configs.configs().all().stream()
                .filter(entry -> entry.current() != null)
                .forEach(entry -> ids.add(entry.key().namespace()));
        return ids;
    }
}
