// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.proto.storage.v1.Record;
import io.roster.server.admin.api.ServerVersion;
import io.roster.server.client.EarlierState;
import io.roster.server.files.DirectoryLock;
import io.roster.server.files.PrivateFiles;
import io.roster.server.loop.EventLoop;
import io.roster.server.settings.ServerConfig;
import io.roster.server.storage.raft.DurableCommands;
import io.roster.server.storage.warmstart.SnapshotStore;
import io.roster.server.storage.warmstart.UpgradeSnapshot;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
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
    private final @Nullable DirectoryLock lock;
    private final @Nullable SnapshotStore store;
    private final long shutdownMs;

    /** Why there is no store although warm start is on, or empty. */
    private final String unusable;

    private SavedState(
            EarlierState earlier,
            @Nullable DirectoryLock lock,
            @Nullable SnapshotStore store,
            long shutdownMs,
            String unusable) {
        this.unusable = unusable;
        this.shutdownMs = shutdownMs;
        this.earlier = earlier;
        this.lock = lock;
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
            RegistryNode node,
            DurableCommands durable,
            Workers workers,
            EventLoop loop,
            Optional<List<Record>> known)
            throws IOException {
        if (!config.isWarmStart()) {
            return new SavedState(fromMembers(node, durable, loop, known), null, null, 0, "");
        }
        DirectoryLock lock = null;
        try {
            lock = DirectoryLock.take(config.dataDirectory(), "registry.lock");
            UpgradeSnapshot.keep(config.dataDirectory(), ServerVersion.text());
            SnapshotStore store = new SnapshotStore(
                    config.dataDirectory(),
                    node.registry(),
                    node.registry().lists().states()::mayLackRegistrations,
                    durable,
                    workers);
            EarlierState earlier = store.restore(node.clients(), loop, known);
            store.start();
            return new SavedState(earlier, lock, store, config.mostShutdownMs(), "");
        } catch (IOException unusable) {
            if (lock != null) {
                lock.close();
            }
            if (config.hasDataDirectory()) {
                throw new IOException("data-dir: " + describe(config.dataDirectory(), unusable), unusable);
            }
            log.warn(
                    "the state of the registry is not saved: {}. Set --data-dir to a writable directory, or"
                            + " turn saving off with --warm-start=false",
                    unusable.getMessage());
            return new SavedState(
                    fromMembers(node, durable, loop, known), null, null, 0, PrivateFiles.problem(unusable));
        }
    }

    private static EarlierState fromMembers(
            RegistryNode node, DurableCommands durable, EventLoop loop, Optional<List<Record>> known) {
        return known.map(records ->
                        SnapshotStore.restoreWithoutFile(node.registry(), durable, node.clients(), loop, records))
                .orElse(EarlierState.UNKNOWN);
    }

    private static String describe(Path directory, IOException unusable) {
        if (Files.isRegularFile(directory)) {
            return directory + " is a file (expected: a directory)";
        }
        if (unusable instanceof FileSystemException) {
            return PrivateFiles.problem(unusable) + " (expected: a directory that user "
                    + System.getProperty("user.name") + " can write; in a container, mount a volume there)";
        }
        return PrivateFiles.problem(unusable);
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
    public void close() throws IOException {
        if (store != null) {
            store.close(shutdownMs);
        }
        if (lock != null) {
            lock.close();
        }
    }
}
