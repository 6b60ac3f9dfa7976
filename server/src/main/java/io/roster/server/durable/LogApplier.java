// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable;

import io.roster.proto.storage.v1.StoredCommand;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.TrafficMapper;
import io.roster.server.text.ErrorText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives the commands of the log: those of this run, those of other servers, and at the start those of earlier runs. It owns the {@link
 * DurableState}. Its monitor keeps commands back while two states are exchanged.
 */
final class LogApplier implements CommandLog.Applier {

    /** Looking for unused contents reads the times of all files, and under load there is a snapshot every few seconds. */
    private static final long REMOVAL_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<DurableState> newState;
    private final RegistryUpdater registry;
    private final ChangeListeners listeners;
    private final ReopeningLog commands;
    private final WaitingCommands waiting;
    private final ChangeJournal journal;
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
            ChangeListeners listeners,
            ReopeningLog commands,
            WaitingCommands waiting,
            @Nullable Path journalFile) {
        this.newState = newState;
        this.registry = registry;
        this.listeners = listeners;
        this.commands = commands;
        this.waiting = waiting;
        this.state = newState.get();
        this.journal = new ChangeJournal(
                journalFile, state, registry.registry().traffic().zones());
    }

    ChangeJournal journal() {
        return journal;
    }

    long wallClockMs() {
        return registry.wallClockMs();
    }

    DurableState state() {
        return state;
    }

    CompletableFuture<Long> drainRevision() {
        return drainRevision;
    }

    /** Opens a log. Its content replaces the present state at once. */
    CommandLog open(CommandLog.Opener opener, Path directory) throws IOException {
        try {
            DurableState next = newState.get();
            restored = next;
            journal.onOpening(next);
            unwrittenSnapshots = new AtomicInteger();
            CommandLog opened = opener.open(directory, this);
            synchronized (this) {
                journal.onOpened();
                show(next);
            }
            return opened;
        } finally {
            restored = null;
        }
    }

    /** Makes a state visible that replaces the present one. */
    private synchronized void show(DurableState next) {
        DurableState before = state;
        // In this order: a snapshot may be saved at any time.
        state = next;
        isLoaded = true;
        restored = null;
        listeners.showDifference(before, next);
        registry.showDifference(before.services(), next.services());
        drainRevision = CompletableFuture.completedFuture(next.services().drainRevision());
    }

    @Override
    public synchronized CompletableFuture<?> apply(long index, byte[] command) throws IOException {
        try {
            StoredCommand stored = CommandBytes.parse(command);
            return journal.apply(index, stored, () -> apply(index, stored));
        } catch (UncheckedIOException unwritten) {
            // The command is in the log and takes effect when the log is opened again.
            throw new IOException(unwritten.getMessage(), unwritten.getCause());
        }
    }

    private CompletableFuture<?> apply(long index, StoredCommand stored) {
        WaitingCommands.Waiting submitted =
                stored.getOrigin() == waiting.origin() ? waiting.take(stored.getNumber()) : null;
        DurableState target = restored;
        (target == null ? state : target)
                .services()
                .beforeCommand(stored.getAtMs(), registry.registry().traffic().zones());
        if (target == null && submitted != null) {
            try {
                return submitted.effect().apply(index, stored.getRequestKey());
            } catch (UncheckedIOException unwritten) {
                // The command no longer waits, so the failure of the log would not reach its client.
                submitted.refuse(RegistryException.unavailable(ErrorText.WRITE_UNCERTAIN.of(unwritten.getMessage()))
                        .retryAfter(WaitingCommands.RETRY_MS));
                throw unwritten;
            }
        }
        if (target != null) {
            target.replay(stored, index);
        } else if (stored.getRestore().hasService() || stored.getRestore().hasHeldDrains()) {
            // The log was made from a backup. The registry gets the difference, as after a restart.
            DurableState next = newState.get();
            state.records().forEachRemaining(next::restore);
            next.restore(stored.getRestore());
            journal.onReplaced(next, index);
            show(next);
        } else if (stored.hasDrain()) {
            return apply(TrafficMapper.command(stored.getDrain()), stored.getRequestKey(), Ack.ignored());
        } else if (CommandMapper.stateChange(stored) != null) {
            state.replay(stored, index);
            listeners.show(state);
        } else {
            // The client has already received an answer: the outcome is unknown.
            return apply(
                    CommandMapper.command(stored),
                    stored.getRevisionBase() + index,
                    stored.getRequestKey(),
                    Ack.ignored());
        }
        if (submitted != null) {
            submitted.refuse(RegistryException.unavailable("the log was opened again; the change has taken effect"));
        }
        return CompletableFuture.completedFuture(null);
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
                journal.save();
                snapshot.writeTo(file);
            } finally {
                unwritten.decrementAndGet();
            }
            commands.runWhileOpen(this::removeUnusedContents);
        };
    }

    /** See {@link DurableStore#backUp}. */
    LiveBackup backUp(boolean isStale) {
        if (!isLoaded) {
            // An empty backup could replace a good one.
            throw RegistryException.precondition("this server has no durable data (expected: something to back up)");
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
        Set<String> files = state.configs().contents().oldFiles();
        if (!files.isEmpty()) {
            synchronized (this) {
                if (openBackups.get() == 0) {
                    state.configs().removeUnusedContents(files);
                }
            }
        }
    }

    @Override
    public void load(Path file) throws IOException {
        load(file, 0);
    }

    @Override
    public synchronized void load(Path file, long index) throws IOException {
        DurableState target = restored;
        if (target != null) {
            target.load(file);
            journal.onSnapshotRead(index);
            return;
        }
        // This server has missed so many commands that another one has sent a snapshot instead.
        DurableState next = newState.get();
        next.load(file);
        journal.onReplaced(next, index);
        show(next);
        waiting.refuseAll("the change may have taken effect");
    }

    /** Applies a change of data that the registry does not show. */
    CompletableFuture<?> apply(StateChange change, long index, long requestKey, Ack<@Nullable Void> ack) {
        try {
            Long earlier = state.requests().revision(requestKey);
            long revision = earlier == null ? change.applyTo(state, index) : earlier;
            state.requests().add(requestKey, revision);
            listeners.show(state);
            ack.doneSafely(Outcome.applied(revision, null));
        } catch (RegistryException refusal) {
            ack.doneSafely(Outcome.refused(refusal));
        }
        return CompletableFuture.completedFuture(null);
    }

    /** Applies a command about a service; completes when every reader can see it. */
    <T extends @Nullable Object> CompletableFuture<?> apply(
            DurableCommand<T> command, long index, long requestKey, Ack<T> ack) {
        DurableServices.Applied<T> applied;
        try {
            applied = state.requests().revision(requestKey) == null
                    ? state.services().apply(command, index)
                    : new DurableServices.Applied<>(new ServiceChange(), null);
            state.requests().add(requestKey, 0);
        } catch (RegistryException refusal) {
            ack.doneSafely(Outcome.refused(refusal));
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<@Nullable Void> visible = new CompletableFuture<>();
        registry.update(command.service(), applied.change(), outcome -> {
            RegistryException refusal = outcome.refusal();
            ack.doneSafely(
                    refusal == null ? Outcome.applied(outcome.revision(), applied.value()) : Outcome.refused(refusal));
            visible.complete(null);
        });
        return visible;
    }

    /** The same for a command about drains. */
    CompletableFuture<?> apply(DrainCommand command, long requestKey, Ack<@Nullable Void> ack) {
        DurableServices services = state.services();
        List<Drain> held = services.held();
        Map<ServiceName, ServiceChange> changes;
        try {
            changes = state.requests().revision(requestKey) == null ? services.apply(command) : Map.of();
            state.requests().add(requestKey, 0);
        } catch (RegistryException refusal) {
            ack.doneSafely(Outcome.refused(refusal));
            return CompletableFuture.completedFuture(null);
        }
        long revision = services.drainRevision();
        CompletableFuture<?> visible =
                CompletableFuture.allOf(drainRevision, registry.update(changes), registry.hold(held, services.held()));
        drainRevision = visible.handle((done, failure) -> revision);
        return drainRevision.thenRun(() -> ack.doneSafely(
                visible.isCompletedExceptionally()
                        ? Outcome.refused(
                                RegistryException.unavailable("the change was written, but is not visible here yet"))
                        : Outcome.applied(0, null)));
    }
}
