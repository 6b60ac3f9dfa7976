// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.StoredCommand;
import io.roster.proto.storage.v1.StoredMembers;
import io.roster.server.config.OldContents;
import io.roster.server.core.model.Drain;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives the commands of the log: those of this run, those of other servers, and at the start those of earlier runs. It applies all of
 * them in the same way, shows the effect, and then completes the waiting request, if there is one. It owns the {@link
 * DurableState}. Its monitor keeps commands back while two states are exchanged.
 */
final class LogApplier implements CommandLog.Applier {

    /** Looking for unused contents reads the times of all files, and under load there is a snapshot every few seconds. */
    private static final long REMOVAL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private static final Outcome<@Nullable Object> NOT_VISIBLE =
            Outcome.refused(RegistryException.unavailable(WaitingCommands.NOT_VISIBLE));

    private final Supplier<DurableState> newState;
    private final RegistryUpdater registry;
    private final DurableBudgets budgets;
    private final ChangeListeners listeners;
    private final ReopeningLog commands;
    private final WaitingCommands waiting;
    private final DataDisk disk;
    private volatile LogListener logListener = LogListener.NONE;
    private volatile DurableState state;

    /** Completes with the revision of the drains when the registry shows them. */
    private volatile CompletableFuture<Long> drainRevision = CompletableFuture.completedFuture(0L);

    /** What the log contains while it is opened; null otherwise. Written by the thread that opens it, like the next field. */
    private volatile @Nullable DurableState restored;

    /** Those of the log that was opened last: a log that has failed may never write its own. */
    private volatile AtomicInteger unwrittenSnapshots = new AtomicInteger();

    /** Used by the thread that opens the log. */
    private volatile long nextRemovalNs = System.nanoTime();

    /** Whether the state comes from a log. Before, it is empty. */
    private volatile boolean isLoaded;

    private final AtomicInteger openBackups = new AtomicInteger();

    LogApplier(
            Supplier<DurableState> newState,
            RegistryUpdater registry,
            DurableBudgets budgets,
            ChangeListeners listeners,
            ReopeningLog commands,
            WaitingCommands waiting,
            DataDisk disk) {
        this.disk = disk;
        this.newState = newState;
        this.registry = registry;
        this.budgets = budgets;
        this.listeners = listeners;
        this.commands = commands;
        this.waiting = waiting;
        this.state = newState.get();
        state.services().chargeTo(budgets);
    }

    void listen(LogListener listener) {
        if (logListener != LogListener.NONE || restored != null || isLoaded) {
            throw new IllegalStateException("the log takes one listener, before it is opened");
        }
        logListener = listener;
    }

    long wallClockMs() {
        return registry.wallClockMs();
    }

    DurableState state() {
        return state;
    }

    /** A log that is being opened needs its members to find the leader. */
    StoredMembers members() {
        DurableState opening = restored;
        return (opening == null ? state : opening).members();
    }

    @Override
    public boolean isUnused() {
        DurableState opening = restored;
        return (opening == null ? state : opening).isUnused();
    }

    @Override
    public DiskCapacity diskCapacity() {
        return disk.capacities();
    }

    CompletableFuture<Long> drainRevision() {
        return drainRevision;
    }

    /** Opens a log. Its content replaces the present state at once. */
    CommandLog open(CommandLog.Opener opener, Path directory) throws IOException {
        DurableState next = newState.get();
        try {
            restored = next;
            logListener.onOpening(next);
            unwrittenSnapshots = new AtomicInteger();
            CommandLog opened = opener.open(directory, this);
            synchronized (this) {
                logListener.onOpened();
                show(next);
            }
            return opened;
        } finally {
            restored = null;
            releaseUnlessShown(next);
        }
    }

    private void releaseUnlessShown(DurableState next) {
        if (!next.configs().equals(state.configs())) {
            next.configs().release();
        }
    }

    /** Makes a state visible that replaces the present one. */
    private synchronized void show(DurableState next) {
        DurableState before = state;
        // What a replay has dropped again was reported when it happened.
        var unused = next.configs().takeLosses();
        before.services().chargeTo(null);
        next.services().chargeTo(budgets);
        // In this order: a snapshot may be saved at any time.
        state = next;
        before.configs().release();
        isLoaded = true;
        restored = null;
        listeners.showDifference(before, next);
        registry.showDifference(before.services(), next.services());
        drainRevision = CompletableFuture.completedFuture(next.services().drainRevision());
    }

    @Override
    public CompletableFuture<?> apply(long index, byte[] command) throws IOException {
        StoredCommand stored = CommandBytes.parse(command);
        CompletableFuture<Outcome<@Nullable Object>> visible;
        try {
            visible = applyAndShow(index, stored);
        } catch (UncheckedIOException unwritten) {
            // The command is in the log and takes effect when the log is opened again.
            RegistryException uncertain = RegistryException.unavailable(
                            ErrorText.WRITE_UNCERTAIN.of(unwritten.getMessage()))
                    .retryAfter(WaitingCommands.RETRY_MS);
            var unused = waiting.answer(stored, CompletableFuture.completedFuture(Outcome.refused(uncertain)));
            throw new IOException(unwritten.getMessage(), unwritten.getCause());
        }
        return waiting.answer(stored, visible);
    }

    /** Completes with the outcome when every reader can see the effect. Never fails. */
    private synchronized CompletableFuture<Outcome<@Nullable Object>> applyAndShow(long index, StoredCommand stored) {
        DurableState opening = restored;
        DurableState target = opening == null ? state : opening;
        List<Drain> held = target.services().held();
        Effect effect = logListener.apply(index, stored, () -> target.apply(stored, index));
        if (!effect.outcome().isApplied()) {
            return CompletableFuture.completedFuture(effect.outcome());
        }
        if (opening != null) {
            // The whole state becomes visible when the log is open.
            return CompletableFuture.completedFuture(NOT_VISIBLE);
        }
        listeners.show(target);
        CompletableFuture<Long> shown =
                registry.update(effect.services(), effect.outcome().revision());
        if (stored.hasDrain() || stored.getRestore().hasHeldDrains()) {
            shown = showDrains(held, shown);
        }
        return shown.handle((revision, failure) ->
                failure == null ? Outcome.applied(revision, effect.outcome().value()) : NOT_VISIBLE);
    }

    /** Completes like {@code services}, when the registry also shows the held drains and all earlier drains. */
    private CompletableFuture<Long> showDrains(List<Drain> heldBefore, CompletableFuture<Long> services) {
        long revision = state.services().drainRevision();
        CompletableFuture<?> all = CompletableFuture.allOf(
                drainRevision,
                services,
                registry.hold(heldBefore, state.services().held()));
        drainRevision = all.handle((done, failure) -> revision);
        return drainRevision.thenCompose(known -> all).thenCompose(done -> services);
    }

    @Override
    public long digest() {
        DurableState target = restored;
        return (target == null ? state : target).digest();
    }

    @Override
    public CommandLog.Snapshot snapshot() {
        AtomicInteger unwritten = unwrittenSnapshots;
        unwritten.incrementAndGet();
        DurableState target = restored;
        CommandLog.Snapshot snapshot = (target == null ? state : target).snapshot();
        return file -> {
            try {
                logListener.beforeSnapshot();
                snapshot.writeTo(file);
            } finally {
                unwritten.decrementAndGet();
            }
            commands.runWhileOpen(this::removeUnusedContents);
        };
    }

    /** See {@link DurableStore#backUp}. */
    LiveBackup backUp(boolean isStale, boolean isShared) {
        if (!isLoaded || (isShared && state.isUnused() && state.members().getRevision() == 0)) {
            // An empty backup could replace a good one.
            throw RegistryException.precondition("there is nothing to back up: this server has no durable data yet");
        }
        synchronized (this) {
            LiveBackup backup = new LiveBackup(state, isStale, openBackups::decrementAndGet);
            openBackups.incrementAndGet();
            return backup;
        }
    }

    /**
     * Runs on the thread that opens the log: no other state is being restored meanwhile. A snapshot that is being written may
     * need contents that no configuration has any more.
     */
    private void removeUnusedContents() {
        if (unwrittenSnapshots.get() > 0 || System.nanoTime() - nextRemovalNs < 0) {
            return;
        }
        nextRemovalNs = System.nanoTime() + REMOVAL_INTERVAL_NS;
        removeUnused(state.configs().contents().old());
    }

    /** Removes all unused contents, however new they are. Never completes if the server is stopping. */
    CompletableFuture<Void> removeUnusedContentsNow() {
        return CompletableFuture.runAsync(
                () -> removeUnused(state.configs().contents().all()), commands::runWhileOpen);
    }

    private void removeUnused(OldContents old) {
        if (old.isEmpty()) {
            return;
        }
        synchronized (this) {
            if (openBackups.get() == 0 && unwrittenSnapshots.get() == 0) {
                state.configs().removeUnusedContents(old);
            }
        }
        state.configs().contents().compact();
    }

    @Override
    public void load(Path file) throws IOException {
        load(file, 0);
    }

    @Override
    public void load(Path file, long index) throws IOException {
        if (replaceBy(file, index)) {
            waiting.refuseAll("the change may have taken effect");
        }
    }

    /** Returns whether the visible state was replaced. */
    private synchronized boolean replaceBy(Path file, long index) throws IOException {
        DurableState target = restored;
        if (target != null) {
            target.load(file);
            logListener.onSnapshotRead(index);
            return false;
        }
        // This server has missed so many commands that another one has sent a snapshot instead.
        DurableState next = newState.get();
        try {
            next.load(file);
            logListener.onReplaced(next, index);
            show(next);
        } finally {
            releaseUnlessShown(next);
        }
        return true;
    }
}
