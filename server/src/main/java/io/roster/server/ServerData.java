// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import com.google.common.collect.Streams;
import io.roster.server.admin.api.ServerVersion;
import io.roster.server.config.ConfigStore;
import io.roster.server.core.model.Budget;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.node.RegistryNode;
import io.roster.server.outcome.Problem;
import io.roster.server.security.audit.AuditStore;
import io.roster.server.settings.ServerConfig;
import io.roster.server.storage.raft.DurableCommands;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.DurableStore;
import io.roster.server.storage.raft.Namespaces;
import io.roster.server.storage.raft.UpgradeBackup;
import io.roster.server.storage.raft.ratis.RatisLog;
import io.roster.server.storage.warmstart.ClockStore;
import io.roster.server.storage.warmstart.UpgradeSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a server keeps on its disk.
 *
 * @param durable null if it keeps no durable data
 * @param commands writes a command to the Raft log if it belongs there, and applies it
 * @param journal belongs to the migration, but must follow the log from its first entry
 */
record ServerData(
        @Nullable DurableStore durable,
        DurableCommands commands,
        ChangeJournal journal,
        SavedState saved,
        AuditStore audit) {

    /** Restores the registry snapshot, and begins to restore the durable data. */
    static ServerData open(ServerBase base, ServerGroup group) throws IOException {
        ServerConfig config = base.config();
        RegistryNode node = base.node();
        DurableStore store = base.durable();
        Budget heap = node.registry().budgets().heap();
        ChangeJournal journal;
        saveForDowngrade(config);
        if (store != null) {
            // Only now, so that the log is closed while the other members can still be called.
            base.resources().add(store);
            store.log().checkForLoss();
            journal = ChangeJournal.open(store, config.dataDirectory(), heap);
            store.log().startRestoring();
            store.maintain(base.workers());
        } else {
            store = DurableStore.inMemory(node.registry(), node.clients());
            journal = ChangeJournal.open(store, null, heap);
        }
        DurableCommands commands =
                new DurableCommands(store, node.registry(), config.node().quota());
        SavedState saved = base.resources()
                .add(SavedState.open(
                        config,
                        base.directory(),
                        node,
                        commands,
                        base.workers(),
                        base.loop(),
                        group.findFormerClients()));
        AuditStore audit = base.access().audit().store();
        if (config.isDurable() || saved.isOn()) {
            audit.keepIn(config.dataDirectory().resolve("audit"), base.workers());
            base.resources()
                    .add(ClockStore.open(config.dataDirectory(), node.registry().clock(), base.workers()));
        }
        return new ServerData(base.durable(), commands, journal, saved, audit);
    }

    private static void saveForDowngrade(ServerConfig config) throws IOException {
        if (config.isDurable()) {
            UpgradeBackup.save(
                    config.dataDirectory(),
                    ServerVersion.text(),
                    () -> new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock));
        }
        if (config.isWarmStart()) {
            UpgradeSnapshot.keep(config.dataDirectory(), ServerVersion.text());
        }
        UpgradeBackup.endWaiver(config.dataDirectory());
    }

    /** Whether this server lacks durable data that its cluster has, has had or may have. */
    boolean isLacking() {
        return durable != null && durable.log().isLacking();
    }

    List<Problem> problems() {
        return Streams.concat(
                        durable == null ? Stream.empty() : durable.problems(),
                        Problem.Kind.REGISTRY_SNAPSHOT.because(saved.problem()),
                        Problem.Kind.AUDIT_LOG.because(audit.problem()))
                .toList();
    }

    Namespaces namespaces() {
        return durable == null ? Namespaces.NONE : durable;
    }

    ConfigStore configs() {
        return durable == null ? ConfigStore.NONE : durable;
    }
}
