// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import com.google.common.util.concurrent.MoreExecutors;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.proto.storage.v1.StoredMembers;
import io.roster.server.client.ClientManager;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigListener;
import io.roster.server.config.ConfigState;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ContentStore;
import io.roster.server.config.HistoryLimits;
import io.roster.server.config.RevisionRanges;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.ServerClock;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.authentication.AccountCommand;
import io.roster.server.security.authentication.AccountStore;
import io.roster.server.security.authentication.Accounts;
import io.roster.server.text.Loggers;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The durable data of the server. A command is written to the log, then applied to {@link DurableState}, then made
 * visible in the registry, and only then acknowledged. The log is opened when it exists at the start, when the members
 * first meet, or at the first command.
 *
 * <pre>
 *   submit -> bytes -> CommandLog (disk) -> decode -> DurableState -> Registry -> the future of submit
 * </pre>
 *
 * <p>Thread: any; {@link #submit} does not block.
 */
public final class DurableStore implements Namespaces, AccountStore, ConfigStore, AutoCloseable {

    private static final Logger log = Loggers.of(DurableStore.class);

    private static final String DIRECTORY = "durable";
    private static final String CONTENTS = "configs";
    private static final long REOPEN_MS = 5_000;

    /** Two threads, because one task waits for the disk. */
    private static final Purpose UPKEEP = new Purpose("durable-upkeep", "checks of the Raft log", 2, 10);

    private final Path directory;
    private final CommandLog.Opener opener;
    private final boolean isOnDisk;
    private final HistoryLimits configHistory;
    private final ServerClock clock;

    private final AtomicLong lastNumber = new AtomicLong();

    private final ReopeningLog commands;
    private final WaitingCommands waiting;
    private final ChangeListeners listeners;
    private final ContentStore contents;
    private final LogApplier applier;
    private volatile boolean isShared;
    private volatile boolean hasStartedEmpty = true;

    private final MissingData missing = new MissingData();
    private final EarlierData earlier;

    /** Why the cluster takes no write through this member, or empty. */
    private volatile Supplier<String> clusterProblem = () -> "";

    /**
     * @param data the data directory of the server
     * @param configHistory the limits of the history of configurations
     * @param configMemory the limits of their memory
     * @param opener opens the log
     * @param reader reads it while it is open, to repair the contents of configurations
     */
    public DurableStore(
            Path data,
            Registry registry,
            ClientManager clients,
            HistoryLimits configHistory,
            Budget configMemory,
            CommandLog.Opener opener,
            DurableFiles.Reader reader,
            Workers workers) {
        this(
                data,
                new RegistryUpdater(registry, clients),
                configHistory,
                configMemory,
                opener,
                LoggedContents.storeIn(new ContentStore(data.resolve(CONTENTS), workers), data, reader),
                true);
    }

    /** A store for settings and overrides that uses neither threads nor files. */
    public static DurableStore inMemory(Registry registry, ClientManager clients) {
        return new DurableStore(
                Path.of(""),
                new RegistryUpdater(registry, clients),
                HistoryLimits.DEFAULT,
                Budget.unlimited(),
                (unused, receiver) -> new MemoryLog(receiver),
                contentsIn(Path.of("")),
                false);
    }

    private DurableStore(
            Path data,
            RegistryUpdater registry,
            HistoryLimits configHistory,
            Budget configMemory,
            CommandLog.Opener opener,
            ContentStore contents,
            boolean isOnDisk) {
        this.isOnDisk = isOnDisk;
        this.listeners = new ChangeListeners(registry.registry().inheritance()::use);
        this.commands = new ReopeningLog(
                this::openLog, isOnDisk ? ReopeningLog::thread : name -> MoreExecutors.newDirectExecutorService());
        this.waiting = new WaitingCommands(commands);
        this.configHistory = configHistory;
        this.clock = registry.registry().clock();

        this.directory = data.resolve(DIRECTORY);
        this.earlier = new EarlierData(data);

        this.opener = opener;
        this.contents = contents;
        // Each state has a budget of its own.
        this.applier = new LogApplier(
                () -> new DurableState(
                        contents,
                        configMemory.unused(),
                        registry.registry().traffic().zones()),
                registry,
                listeners,
                commands,
                waiting);
    }

    /** The directory of the log in a data directory. */
    public static Path directoryIn(Path data) {
        return data.resolve(DIRECTORY);
    }

    /** The contents of configurations in a data directory. */
    static ContentStore contentsIn(Path data) {
        return new ContentStore(data.resolve(CONTENTS));
    }

    boolean isOnDisk() {
        return isOnDisk;
    }

    boolean isShared() {
        return isShared;
    }

    /** Whether this server has a copy of the log. */
    public boolean hasLog() {
        return Files.exists(directory.resolve(CommandLog.ROLE_FILE));
    }

    /**
     * Marks the store as part of a cluster. Without a local log, it does not know whether durable data exists until
     * {@link #onOthers} is called.
     */
    public void share() {
        isShared = true;
        missing.hasCopy(hasLog());
    }

    /** Records the state of the other members' logs, and opens the local log if one of them has a log. */
    public void onOthers(Map<String, LogStatus> answers, int members) {
        missing.onOthers(answers, members, earlier.isLost());
        if (answers.values().stream().anyMatch(LogStatus::getHasLog) && !hasFailed()) {
            openForOthers();
        }
    }

    /** Whether the local Raft log has failed. It is then reopened periodically. */
    public boolean hasFailed() {
        return !commands.view().problem().isEmpty();
    }

    /** Sets the source of the reason why the cluster rejects writes through this member. */
    public void explainWith(Supplier<String> problem) {
        clusterProblem = problem;
    }

    /** Whether this server has lost the durable data of an earlier run. */
    public boolean hasLostData() {
        return earlier.isLost();
    }

    /** Whether the Raft log has never held any user data; see {@link UnusedLog}. */
    public boolean isUnused() {
        return applier.isUnused();
    }

    /** Whether this server knows of durable data of which it has no copy yet. */
    public boolean isCopying() {
        return missing.isKnown();
    }

    @Override
    public void checkPresent() {
        String reason = missing.reason();
        if (!reason.isEmpty()) {
            throw RegistryException.unavailable(reason).retryAfter(WaitingCommands.RETRY_MS);
        }
    }

    /** Opens the log, because another server has one, or needs this one to create it. Returns at once. */
    public void openForOthers() {
        var unused = commands.open();
    }

    /** Whether the log is open. */
    public boolean isOpen() {
        return commands.isOpen();
    }

    /** Begins to restore the data of an earlier run, if there is any. Returns at once. */
    public void startRestoring() {
        earlier.check(Files.isDirectory(directory.resolveSibling(CONTENTS)));
        if (!isShared) {
            earlier.problems()
                    .forEach(loss -> log.error(
                            "the durable data of earlier runs is gone: {}; {}", loss.reason(), loss.remedy()));
        }
        if (Files.isDirectory(directory)) {
            var unused = commands.open();
        }
    }

    /**
     * Starts the periodic tasks that time out waiting commands, reopen a failed log and record that durable data
     * exists. They run until the workers close.
     */
    public void maintain(Workers workers) {
        Lane lane = workers.open(UPKEEP);
        lane.every(1_000, waiting::onSecond);
        lane.every(REOPEN_MS, commands::reopenIfFailed);
        lane.every(1_000, this::noteData);
        lane.every(1_000, () -> earlier.onSecond(missing::isConfirmed));
    }

    private void noteData() {
        if (isOnDisk && isOpen() && !isUnused()) {
            earlier.onData();
        }
        earlier.refresh();
    }

    /**
     * Waits until the data of an earlier run is visible. If no server that has it can be reached, it follows later. A server
     * that {@linkplain #isCopying needs a copy} waits for it, however long that takes.
     *
     * @throws IOException if it cannot be used
     */
    public void awaitRestored() throws IOException {
        do {
            try {
                if (missing.isElsewhere()) {
                    openForOthers();
                } else if (isCopying()) {
                    // Opening the log could create a new one.
                    Threads.sleep(WaitingCommands.RETRY_MS, "waiting for the other members");
                    continue;
                }
                commands.awaitOpen();
            } catch (CommandLog.UnreachableException later) {
                log.warn(
                        "{}: {}", isCopying() ? missing.reason() : "starting without durable data", later.getMessage());
            }
        } while (isCopying());
        hasStartedEmpty = configs().revision() == 0;
    }

    @Override
    public boolean hasStartedEmpty() {
        return hasStartedEmpty || earlier.isLost();
    }

    /** Whether this server knows that it gets no changes from a leader. */
    public boolean mayLag() {
        if (!isShared) {
            return false;
        }
        DurableLogView view = commands.view();
        return view.leader().isEmpty() || !view.problem().isEmpty();
    }

    /** The state of the log. */
    public DurableLogView view() {
        DurableLogView view = commands.view();
        if (isCopying()) {
            return view.with(missing.reason(), 0);
        }
        return view.with(view.problem().isEmpty() ? clusterProblem.get() : view.problem(), waiting.failed());
    }

    /** The current problems of the Raft log, including missing or lost data. */
    public Stream<Problem> problems() {
        // While others may have the data, its loss here needs no restore.
        return Stream.concat(
                commands.problems(),
                missing.reason().isEmpty() ? earlier.problems() : Problem.Kind.REPLICA.because(missing.reason()));
    }

    /** See {@link CommandLog#confirmCurrent}. */
    public CompletableFuture<Void> confirmCurrent() {
        return commands.confirmCurrent();
    }

    /** Whether the log is being opened. */
    public boolean isOpening() {
        return commands.isOpening();
    }

    /**
     * Takes a backup of what this server has now.
     *
     * @param isStale whether this member may lack acknowledged writes
     * @throws RegistryException FAILED_PRECONDITION if there is no durable data
     */
    public LiveBackup backUp(boolean isStale) {
        checkPresent();
        return applier.backUp(isStale, isShared);
    }

    /** The members of the cluster, as far as this server has applied the log. */
    public StoredMembers members() {
        return applier.members();
    }

    /** See {@link CommandLog#voters}. */
    public CompletableFuture<Voters> voters() {
        return commands.open().thenCompose(CommandLog::voters);
    }

    /** Registers the one listener of the log. Must be called before anything opens the log. */
    public void listenToLog(LogListener listener) {
        applier.listen(listener);
    }

    /** The durable data that readers see now. The object may be replaced; see {@link LogListener}. */
    public DurableData data() {
        return state();
    }

    DurableState state() {
        return applier.state();
    }

    CompletableFuture<Long> drainRevision() {
        return applier.drainRevision();
    }

    DurableServices services() {
        return state().services();
    }

    /**
     * Transfers the Raft leadership to another member. The future fails with a RegistryException: FAILED_PRECONDITION
     * if this server has no log, UNAVAILABLE if the other one cannot lead it now.
     */
    public CompletableFuture<Void> transferLead(String server) {
        if (!isOpen()) {
            return CompletableFuture.failedFuture(RegistryException.precondition(
                    "there is no leader yet: the Raft log starts with the first change to durable data"));
        }
        return commands.open().thenCompose(open -> open.transferLead(server)).exceptionallyCompose(failure -> {
            Throwable cause = Futures.cause(failure);
            return CompletableFuture.failedFuture(RegistryException.unavailable(String.valueOf(cause.getMessage()))
                    .retryAfter(WaitingCommands.RETRY_MS));
        });
    }

    @Override
    public List<Namespace> all() {
        return state().namespaces();
    }

    /**
     * Writes a command to the log. The future completes when this server has applied it and every reader can see the effect.
     * It fails with a RegistryException: at once if the command is too long or too many wait. It may complete on an
     * event loop or on the thread that applies the log, so what follows it must not block.
     */
    public CompletableFuture<Outcome<@Nullable Object>> submit(StoredCommand.Builder stored) {
        long number = lastNumber.incrementAndGet();
        if (isShared && stored.getRequestKey() == 0) {
            // A new leader that has started from a snapshot would not recognize an entry that is sent again.
            stored.setRequestKey(waiting.origin() + number);
        }
        try {
            // A command that cannot be decoded would stop the log, also after a restart.
            var unused = CommandMapper.change(stored.build());
        } catch (RuntimeException malformed) {
            return CompletableFuture.failedFuture(DurableState.asRefusal(malformed));
        }
        byte[] command = CommandBytes.entry(stored.setOrigin(waiting.origin()).setNumber(number));
        int maxBytes = stored.hasService() ? CommandLog.MAX_CHANGE_BYTES : CommandLog.MAX_COMMAND_BYTES;
        if (command.length > maxBytes) {
            return CompletableFuture.failedFuture(RegistryException.exhausted(
                    "command: " + command.length + " bytes (expected: at most " + maxBytes + "; change less at once)"));
        }
        return waiting.write(number, command);
    }

    /**
     * Writes a command about a service to the Raft log. The future completes when every reader can see the effect.
     *
     * @param requestKey makes retries take effect once, or 0
     */
    <T extends @Nullable Object> CompletableFuture<Outcome<T>> submit(DurableCommand<T> command, long requestKey) {
        StoredCommand.Builder stored = CommandMapper.stored(command);
        boolean changesSettings = stored.hasConfigure() || stored.hasConfigureCluster() || stored.hasDeclare();
        long revision = configs().revision();
        return typed(
                submit(stored.setRevisionBase(changesSettings && RevisionRanges.isRestored(revision) ? revision : 0)
                        .setAtMs(services().mayStart(command) ? applier.wallClockMs() : 0)
                        .setRequestKey(requestKey)));
    }

    /** Writes a drain command to the Raft log. The future completes when every reader can see the effect. */
    CompletableFuture<Outcome<@Nullable Void>> submit(DrainCommand command) {
        return typed(submit(CommandMapper.stored(command).setAtMs(applier.wallClockMs())));
    }

    @SuppressWarnings("unchecked") // The decoded command returns the same type as the submitted one.
    private static <T extends @Nullable Object> CompletableFuture<Outcome<T>> typed(
            CompletableFuture<Outcome<@Nullable Object>> result) {
        return (CompletableFuture<Outcome<T>>) (CompletableFuture<?>) result;
    }

    @Override
    public CompletableFuture<Void> execute(NamespaceCommand command, long requestKey) {
        return submit(CommandMapper.stored(command).setRequestKey(requestKey)).thenRun(() -> {});
    }

    @Override
    public CompletableFuture<Void> execute(AccountCommand command) {
        return submit(CommandMapper.stored(command)).thenRun(() -> {});
    }

    @Override
    public CompletableFuture<Long> execute(ConfigCommand command, long requestKey) {
        HistoryLimits aged = configHistory.droppingOnlyBefore(clock.olderThan(configHistory.ageMs()), command);
        HistoryLimits limits = configs().mayDropDeleted(command) ? aged.keepingDeleted() : aged;

        Budget.Reservation reserved;
        try {
            reserved = configs().reserve(command, limits);
        } catch (RegistryException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
        return submit(CommandMapper.stored(command, limits).setRequestKey(requestKey))
                .whenComplete((outcome, failure) -> reserved.end())
                .thenApply(Outcome::revision);
    }

    @Override
    public ConfigState configs() {
        return state().configs();
    }

    @Override
    public void listen(ConfigListener listener) {
        listeners.addForConfigs(listener);
    }

    @Override
    public Accounts accounts() {
        return state().accounts();
    }

    @Override
    public void onChange(Runnable task) {
        listeners.addForAccounts(task);
    }

    private CommandLog openLog() throws IOException {
        noteIfDiscarded();
        try {
            CommandLog opened = applier.open(opener, directory);
            if (isOnDisk && !isUnused()) {
                earlier.onData();
                earlier.refresh();
            }
            missing.hasCopy(true);
            return opened;
        } finally {
            noteIfDiscarded();
        }
    }

    private void noteIfDiscarded() {
        if (isShared && !hasLog()) {
            missing.hasCopy(false);
        }
    }

    /** Closes the log. Commands that still wait are rejected. */
    @Override
    public void close() throws IOException {
        try {
            noteData();
            commands.close();
        } finally {
            waiting.refuseAll("the server is stopping");
            contents.close();
        }
    }
}
