// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.proto.storage.v1.Record;
import io.roster.server.client.EarlierState;
import io.roster.server.files.PrivateFiles;
import io.roster.server.loop.EventLoop;
import io.roster.server.node.RegistryNode;
import io.roster.server.settings.ServerConfig;
import io.roster.server.storage.raft.DurableCommands;
import io.roster.server.storage.warmstart.SnapshotStore;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of the registry in the data directory: restored when the server starts, saved from then on. Nothing is saved if
 * warm start is off or the default directory cannot be used. Used by one thread.
 */
final class SavedState implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(SavedState.class);

    private final EarlierState earlier;
    private final @Nullable SnapshotStore store;
    private final long shutdownMs;

    /** Why there is no store although warm start is on, or empty. */
    private final String unusable;

    private SavedState(EarlierState earlier, @Nullable SnapshotStore store, long shutdownMs, String unusable) {
        this.unusable = unusable;
        this.shutdownMs = shutdownMs;
        this.earlier = earlier;
        this.store = store;
    }

    /**
     * Restores the registry and begins to save it.
     *
     * @param durable has the settings and overrides
     * @param loop the loop whose clock is used
     * @param known what the other servers of the cluster know of the earlier run; empty if they know nothing
     * @throws IOException if the directory cannot be used and was chosen by the operator
     */
    static SavedState open(
            ServerConfig config,
            DataDirectory directory,
            RegistryNode node,
            DurableCommands durable,
            Workers workers,
            EventLoop loop,
            Optional<List<Record>> known)
            throws IOException {
        if (!config.isWarmStart()) {
            return new SavedState(fromMembers(node, durable, loop, known), null, 0, "");
        }
        if (!directory.problem().isEmpty()) {
            return unsaved(fromMembers(node, durable, loop, known), directory.problem());
        }
        try {
            SnapshotStore store = new SnapshotStore(
                    config.dataDirectory(),
                    node.registry(),
                    node.registry().lists().states()::mayLackRegistrations,
                    durable,
                    workers);
            EarlierState earlier = store.restore(node.clients(), loop, known);
            store.start();
            return new SavedState(earlier, store, config.mostShutdownMs(), "");
        } catch (IOException unusable) {
            if (config.hasDataDirectory()) {
                throw directory.explained(unusable);
            }
            return unsaved(fromMembers(node, durable, loop, known), PrivateFiles.problem(unusable));
        }
    }

    private static SavedState unsaved(EarlierState earlier, String reason) {
        log.warn(
                "the state of the registry is not saved: {}. Set --data-dir to a writable directory, or"
                        + " turn saving off with --warm-start=false",
                reason);
        return new SavedState(earlier, null, 0, reason);
    }

    private static EarlierState fromMembers(
            RegistryNode node, DurableCommands durable, EventLoop loop, Optional<List<Record>> known) {
        return known.map(records ->
                        SnapshotStore.restoreWithoutFile(node.registry(), durable, node.clients(), loop, records))
                .orElse(EarlierState.UNKNOWN);
    }

    /** What is known of the registry as it was before the start. */
    EarlierState earlier() {
        return earlier;
    }

    /** Why the state is not saved although it should be, or empty. Any thread. */
    String problem() {
        return store == null ? unusable : store.problem();
    }

    /** Whether anything is saved. */
    boolean isOn() {
        return store != null;
    }

    /** Saves the state soon if it has changed. Returns at once. */
    void save() {
        if (store != null) {
            store.save();
        }
    }

    /** Saves the state a last time. The event loops must still run. */
    @Override
    public void close() {
        if (store != null) {
            store.close(shutdownMs);
        }
    }
}
