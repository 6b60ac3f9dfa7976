// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import com.google.common.collect.Streams;
import com.google.common.util.concurrent.MoreExecutors;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.proto.storage.v1.StoredMembers;
import io.roster.server.client.ClientManager;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigListener;
import io.roster.server.config.ConfigState;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ContentStore;
import io.roster.server.config.HistoryLimits;
import io.roster.server.config.HistoryRule;
import io.roster.server.config.RevisionRanges;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.ServerClock;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.authentication.AccountCommand;
import io.roster.server.security.authentication.AccountStore;
import io.roster.server.security.authentication.Accounts;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The durable data of the server. A command is written to the log, then applied to {@link DurableState}, then made
 * visible in the registry, and only then acknowledged. {@link LocalLog} opens the log.
 *
 * <pre>
 *   submit -> bytes -> CommandLog (disk) -> decode -> DurableState -> Registry -> the future of submit
 * </pre>
 *
 * <p>Thread: any; {@link #submit} does not block.
 */
public final class DurableStore implements Namespaces, AccountStore, ConfigStore, AutoCloseable {

    private static final String DIRECTORY = "durable";
    static final String CONTENTS = "configs";

    private final boolean isOnDisk;
    private final HistoryLimits configHistory;
    private final ServerClock clock;

    private final AtomicLong lastNumber = new AtomicLong();

    private final ReopeningLog commands;
    private final WaitingCommands waiting;
    private final ChangeListeners listeners;
    private final ContentStore contents;
    private final LogApplier applier;
    private final LocalLog log;
    private final HistoryBudget budget;
    private final DurableBudgets budgets;
    private final DiskReserve reserve;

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
        this(new DataDisk(data), registry, clients, configHistory, configMemory, opener, reader, workers);
    }

    DurableStore(
            DataDisk disk,
            Registry registry,
            ClientManager clients,
            HistoryLimits configHistory,
            Budget configMemory,
            CommandLog.Opener opener,
            DurableFiles.Reader reader,
            Workers workers) {
        this(
                disk,
                new RegistryUpdater(registry, clients),
                configHistory,
                configMemory,
                opener,
                LoggedContents.storeIn(
                        new ContentStore(disk.directory().resolve(CONTENTS), workers), disk.directory(), reader),
                true);
    }

    /** A store for settings and overrides that uses neither threads nor files. */
    public static DurableStore inMemory(Registry registry, ClientManager clients) {
        return new DurableStore(
                new DataDisk(Path.of("")),
                new RegistryUpdater(registry, clients),
                HistoryLimits.DEFAULT,
                Budget.unlimited(),
                (unused, receiver) -> new MemoryLog(receiver),
                contentsIn(Path.of("")),
                false);
    }

    private DurableStore(
            DataDisk disk,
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
        this.waiting = new WaitingCommands(
                commands, registry.registry().limits().memory().share());
        this.budgets = new DurableBudgets(registry.registry());
        this.configHistory = configHistory;
        this.clock = registry.registry().clock();
        this.contents = contents;
        // Each state has a budget of its own.
        this.applier = new LogApplier(
                () -> new DurableState(
                        contents,
                        configMemory.unused(),
                        registry.registry().traffic().zones()),
                registry,
                budgets,
                listeners,
                commands,
                waiting,
                disk);
        this.budget = new HistoryBudget(
                configHistory.budget(),
                applier::state,
                registry.registry().budgets().heap());
        this.reserve =
                new DiskReserve(disk, applier, commands, budget, () -> write(new ConfigCommand.Batch(List.of()), 0));
        this.log = new LocalLog(disk.directory(), isOnDisk, opener, commands, applier, waiting);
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

    /** What each namespace uses of the limits for overrides and drains. */
    public DurableBudgets budgets() {
        return budgets;
    }

    /** This server's replica of the Raft log. */
    public LocalLog log() {
        return log;
    }

    @Override
    public void checkPresent() {
        log.checkPresent();
    }

    @Override
    public boolean hasStartedEmpty() {
        return log.hasStartedEmpty();
    }

    /** Starts the periodic checks of the log and its disk. They run until the workers close. */
    public void maintain(Workers workers) {
        log.maintain(workers);
        reserve.start(workers);
    }

    /** Tests use it to let seconds pass. */
    DiskReserve reserve() {
        return reserve;
    }

    /** The current problems of the Raft log, its disk and the history of configurations. */
    public Stream<Problem> problems() {
        List<Problem> ofLog = log.problems().toList();
        boolean hasDiskFailed = ofLog.stream().anyMatch(each -> each.kind() == Problem.Kind.DISK);
        return Streams.concat(ofLog.stream(), hasDiskFailed ? Stream.empty() : reserve.problems(), budget.problems());
    }

    /** The state of the log. */
    public DurableLogView view() {
        return log.view();
    }

    /** See {@link CommandLog#confirmCurrent}. */
    public CompletableFuture<Void> confirmCurrent() {
        return commands.confirmCurrent();
    }

    /**
     * Takes a backup of what this server has now.
     *
     * @param isStale whether this member may lack acknowledged writes
     * @throws RegistryException FAILED_PRECONDITION if there is no durable data
     */
    public LiveBackup backUp(boolean isStale) {
        checkPresent();
        return applier.backUp(isStale, log.isShared());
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

    /** See {@link CommandLog#clusterVersion}; 0 while it is not known. */
    int clusterVersion() {
        return commands.clusterVersion();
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
        if (!log.isOpen()) {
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
        return submit(stored, "");
    }

    /** The same for a sender that gets only a share of the places for waiting commands. */
    private CompletableFuture<Outcome<@Nullable Object>> submit(StoredCommand.Builder stored, String sender) {
        long number = lastNumber.incrementAndGet();
        if (log.isShared() && stored.getRequestKey() == 0) {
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
        return waiting.write(sender, number, command);
    }

    /**
     * Writes a command about a service to the Raft log. The future completes when every reader can see the effect.
     *
     * @param requestKey makes retries take effect once, or 0
     */
    <T extends @Nullable Object> CompletableFuture<Outcome<T>> submit(DurableCommand<T> command, long requestKey) {
        return submit(command, "", requestKey);
    }

    /** The same for an account. Without one, the command waits in a place of its namespace. */
    <T extends @Nullable Object> CompletableFuture<Outcome<T>> submit(
            DurableCommand<T> command, String account, long requestKey) {
        StoredCommand.Builder stored = CommandMapper.stored(command);
        boolean changesSettings = stored.hasConfigure() || stored.hasConfigureCluster() || stored.hasDeclare();
        long revision = configs().revision();
        stored.setRevisionBase(changesSettings && RevisionRanges.isRestored(revision) ? revision : 0)
                .setAtMs(applier.wallClockMs())
                .setRequestKey(requestKey);
        return typed(submit(
                stored, account.isEmpty() ? Budget.namespace(command.service().namespace()) : account));
    }

    /** Writes a drain command to the Raft log. The future completes when every reader can see the effect. */
    CompletableFuture<Outcome<@Nullable Void>> submit(DrainCommand command) {
        return submit(command, "");
    }

    /** The same for an account. Its drains have a share of their own, so its other commands cannot keep them out. */
    CompletableFuture<Outcome<@Nullable Void>> submit(DrainCommand command, String account) {
        return typed(submit(CommandMapper.stored(command).setAtMs(applier.wallClockMs()), "drains " + account));
    }

    @SuppressWarnings("unchecked") // The decoded command returns the same type as the submitted one.
    private static <T extends @Nullable Object> CompletableFuture<Outcome<T>> typed(
            CompletableFuture<Outcome<@Nullable Object>> result) {
        return (CompletableFuture<Outcome<T>>) (CompletableFuture<?>) result;
    }

    @Override
    public CompletableFuture<Void> execute(NamespaceCommand command, long requestKey) {
        return NamespacePreconditions.forCluster(command, this)
                .thenCompose(known -> submit(CommandMapper.stored(known).setRequestKey(requestKey)))
                .thenRun(() -> {});
    }

    @Override
    public CompletableFuture<Void> execute(AccountCommand command) {
        return submit(CommandMapper.stored(command)).thenRun(() -> {});
    }

    @Override
    public CompletableFuture<Long> execute(ConfigCommand command, long requestKey) {
        return reserve.whenRoom(sender(command), command, () -> write(command, requestKey));
    }

    private CompletableFuture<Long> write(ConfigCommand command, long requestKey) {
        HistoryLimits limits = budget.addTo(historyLimits(command));

        Budget.Reservation reserved;
        try {
            reserved = configs().reserve(command, limits);
        } catch (RegistryException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
        return submit(CommandMapper.stored(command, limits).setRequestKey(requestKey), sender(command))
                .whenComplete((outcome, failure) -> reserved.end())
                .thenApply(Outcome::revision);
    }

    /** The author's account. Commands without one share like one sender. */
    private static String sender(ConfigCommand command) {
        if (command instanceof ConfigCommand.Batch batch && !batch.commands().isEmpty()) {
            return sender(batch.commands().get(0));
        }
        ConfigChange change = command.change();
        return change == null ? ConfigChange.ANONYMOUS_ACCOUNT : change.account();
    }

    private HistoryLimits historyLimits(ConfigCommand command) {
        return configHistory
                .with(HistoryRule.FROM_END)
                .droppingOnlyBefore(clock.olderThan(configHistory.ageMs()), command);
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
        return log.open();
    }

    /** Closes the log. Commands that still wait are rejected. */
    @Override
    public void close() throws IOException {
        try {
            log.noteData();
            commands.close();
        } finally {
            waiting.refuseAll("the server is stopping");
            contents.close();
        }
    }
}
