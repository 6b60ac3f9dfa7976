// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.RegistryException;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens this server's replica of the Raft log, and detects missing or lost data. The log is opened when it exists at the
 * start, when the members first meet, or at the first command. Thread: any.
 */
public final class LocalLog {

    private static final Logger log = LoggerFactory.getLogger(LocalLog.class);

    private static final long REOPEN_MS = 5_000;

    /** Two threads, because one task waits for the disk. */
    private static final Purpose UPKEEP = new Purpose("durable-upkeep", "checks of the Raft log", 2, 10);

    /** Missing data is independent of this: a log is copied while it opens, and a loss remains after a new log has opened. */
    public enum State {
        /** It was not needed yet, or has failed. */
        CLOSED,
        OPENING,
        OPEN
    }

    private final Path directory;
    private final boolean isOnDisk;
    private final CommandLog.Opener opener;
    private final ReopeningLog commands;
    private final LogApplier applier;
    private final WaitingCommands waiting;
    private final MissingData missing = new MissingData();
    private final EarlierData earlier;

    private volatile boolean isShared;
    private volatile boolean isRestoring;
    private volatile boolean hasStartedEmpty = true;

    /** Why the cluster takes no write through this member, or empty. */
    private volatile Supplier<String> clusterProblem = () -> "";

    LocalLog(
            Path data,
            boolean isOnDisk,
            CommandLog.Opener opener,
            ReopeningLog commands,
            LogApplier applier,
            WaitingCommands waiting) {
        this.directory = DurableStore.directoryIn(data);
        this.earlier = new EarlierData(data);
        this.isOnDisk = isOnDisk;
        this.opener = opener;
        this.commands = commands;
        this.applier = applier;
        this.waiting = waiting;
    }

    public State state() {
        return commands.state();
    }

    boolean isShared() {
        return isShared;
    }

    /** Whether the log is open. */
    public boolean isOpen() {
        return state() == State.OPEN;
    }

    /** Whether this server has a replica of the log. Reads the disk. */
    public boolean exists() {
        return Files.exists(directory.resolve(CommandLog.ROLE_FILE));
    }

    /** Whether this server knows of durable data of which it has no copy yet. */
    public boolean isCopying() {
        return missing.isKnown();
    }

    /**
     * Whether this server lacks durable data that its cluster has, has had or may have. It must then reject clients.
     */
    public boolean isLacking() {
        return missing.isLacking() || earlier.isLost();
    }

    /** Whether this server has lost the durable data of an earlier run. */
    public boolean hasLostData() {
        return earlier.isLost();
    }

    /** Whether the local Raft log has failed. It is then reopened periodically. */
    public boolean hasFailed() {
        return !commands.view().problem().isEmpty();
    }

    /** Whether the Raft log has never held any user data; see {@link UnusedLog}. */
    public boolean isUnused() {
        return applier.isUnused();
    }

    /**
     * Marks the log as part of a cluster. Without a local log, it does not know whether durable data exists until
     * {@link #onOthers} is called.
     */
    public void share() {
        isShared = true;
        missing.hasCopy(exists());
    }

    /** Records the state of the other members' logs, and opens the local log if one of them has a log. */
    public void onOthers(Map<String, LogStatus> answers, int members) {
        missing.onOthers(answers, members, earlier.isLost());
        if (answers.values().stream().anyMatch(LogStatus::getHasLog) && !hasFailed()) {
            openForOthers();
        }
    }

    /** Sets the source of the reason why the cluster rejects writes through this member. */
    public void explainWith(Supplier<String> problem) {
        clusterProblem = problem;
    }

    /** Opens the log, because another server has one, or needs this one to create it. Returns at once. */
    public void openForOthers() {
        var unused = commands.open();
    }

    /**
     * Finds out whether the log of an earlier run has disappeared.
     *
     * @throws IOException if it has, and no other server can have a copy
     */
    public void checkForLoss() throws IOException {
        checkForLoss(Files.isDirectory(directory.resolveSibling(DurableStore.CONTENTS)));
    }

    private void checkForLoss(boolean hasContents) throws IOException {
        earlier.check(hasContents, isShared);
        if (isShared) {
            missing.hasCopy(exists());
        } else if (earlier.isLost()) {
            throw new IOException("this server has lost its durable data: " + earlier.loss()
                    + ". Put that directory back, or restore a backup with roster restore. " + earlier.acceptance());
        }
    }

    /** Begins to restore the data of an earlier run, if there is any. Returns at once. */
    public void startRestoring() {
        if (Files.isDirectory(directory)) {
            isRestoring = true;
            var unused = commands.open();
        }
    }

    /**
     * Starts the periodic tasks that time out waiting commands, reopen a failed log and record that durable data
     * exists. They run until the workers close.
     */
    void maintain(Workers workers) {
        Lane lane = workers.open(UPKEEP);
        lane.every(1_000, waiting::onSecond);
        lane.every(REOPEN_MS, commands::reopenIfFailed);
        lane.every(1_000, this::noteData);
        lane.every(1_000, () -> earlier.onSecond(missing::isConfirmed));
    }

    void noteData() {
        if (isOnDisk && isOpen() && !isUnused()) {
            earlier.onData();
        }
        earlier.refresh();
    }

    /**
     * Waits until the data of an earlier run is visible. If no server that has it can be reached, it follows later. A server
     * that knows of a member with the data waits for its copy, however long that takes.
     *
     * @throws IOException if it cannot be used
     */
    public void awaitRestored() throws IOException {
        do {
            try {
                if (missing.isElsewhere()) {
                    openForOthers();
                }
                commands.awaitOpen();
            } catch (CommandLog.UnreachableException later) {
                log.warn(
                        "{}: {}", isCopying() ? missing.reason() : "starting without durable data", later.getMessage());
            }
        } while (missing.isElsewhere());
        isRestoring = false;
        hasStartedEmpty = applier.state().configs().revision() == 0;
    }

    /** Whether this server knows that it gets no changes from a leader. */
    public boolean mayLag() {
        if (!isShared) {
            return false;
        }
        DurableLogView view = commands.view();
        return view.leader().isEmpty() || !view.problem().isEmpty();
    }

    /** The current problems of the Raft log, including missing or lost data. */
    public Stream<Problem> problems() {
        return Stream.concat(commands.problems(), problemsOfData());
    }

    /** While others may have the data, its loss here needs no restore. */
    private Stream<Problem> problemsOfData() {
        if (earlier.isLost() && (missing.reason().isEmpty() || missing.isLostByAll())) {
            return Problem.Kind.DATA_LOST.because(
                    earlier.loss(), Problem.Kind.DATA_LOST.remedy() + ". " + earlier.acceptance());
        }
        return (missing.isLostByAll() ? Problem.Kind.DATA_LOST : Problem.Kind.REPLICA).because(missing.reason());
    }

    /** Why this server may lack durable data; empty if it lacks none. */
    private String whyMissing() {
        String reason = missing.reason();
        return reason.isEmpty() && earlier.isLost() ? "this server has lost its durable data" : reason;
    }

    DurableLogView view() {
        DurableLogView view = commands.view();
        if (isCopying() || isLacking()) {
            return view.with(whyMissing(), 0);
        }
        return view.with(view.problem().isEmpty() ? clusterProblem.get() : view.problem(), waiting.failed());
    }

    void checkPresent() {
        String reason = isRestoring && !isLacking() ? "the server is reading its durable data" : whyMissing();
        if (!reason.isEmpty()) {
            throw RegistryException.unavailable(reason).retryAfter(WaitingCommands.RETRY_MS);
        }
    }

    boolean hasStartedEmpty() {
        return hasStartedEmpty;
    }

    /** Blocks; only {@link ReopeningLog} calls it. */
    CommandLog open() throws IOException {
        if (isOnDisk && !isShared) {
            // A log that is reopened after a failure would otherwise be replaced by an empty one.
            checkForLoss(false);
        }
        noteIfDiscarded();
        try {
            CommandLog opened = openAtLeastForReads();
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

    private CommandLog openAtLeastForReads() throws IOException {
        try {
            return applier.open(opener, directory);
        } catch (CommandLog.DiskFullException full) {
            CommandLog readOnly = applier.open(full.reader(), directory);
            log.error("durable data can only be read until there is room: {}", full.getMessage());
            return readOnly;
        }
    }

    private void noteIfDiscarded() {
        if (isShared && !exists()) {
            missing.hasCopy(false);
        }
    }
}
