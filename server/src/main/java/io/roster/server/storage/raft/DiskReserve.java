// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigState;
import io.roster.server.config.OldVersions;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps room on the disk for the next snapshot, and for the changes that bring no content. A publish that would take
 * this room waits until space has been freed, and is rejected if there is none to free. Thread: any; only its lane waits
 * for the disk, and holds this object's monitor meanwhile.
 */
final class DiskReserve {

    private static final Logger log = LoggerFactory.getLogger(DiskReserve.class);

    private static final Purpose CHECKS =
            new Purpose("durable-space", "publishes that wait for disk space", 1, WaitingCommands.MAX_WAITING);

    /** New content goes into the log, the cache and the next snapshot. */
    private static final int COPIES = 3;

    /** What a publish takes besides its content, roughly. */
    private static final long PUBLISH_BYTES = 300;

    private static final long TIMEOUT_MS = 30_000;
    private static final long SETTLE_MS = 2_000;
    private static final long POLL_MS = 10;
    private static final long RECHECK_MS = 100;

    /** If the configurations have not changed, a cleanup that has freed too little is repeated after this time. */
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(30);

    /** A round drops nothing if the end of a snapshot has made room for a moment. */
    private static final int MAX_IDLE_ROUNDS = 3;

    private final DataDisk disk;
    private final LogApplier applier;
    private final ReopeningLog commands;
    private final HistoryBudget budget;
    private final Supplier<CompletableFuture<?>> applyBudget;

    /** The bytes of all publishes so far that were passed to the log, and of those that it has completed. */
    private final AtomicLong admitted = new AtomicLong();

    private final AtomicLong completed = new AtomicLong();
    private final AtomicLong waitingBytes = new AtomicLong();

    /** How far {@link #admitted} may grow, according to the last measurement. */
    private volatile long admissible = Long.MAX_VALUE;

    /** Null until {@link #start}. */
    private volatile @Nullable Lane lane;

    private volatile String problem = "";

    /** How much data the disks of a quorum hold. They may report freed space late, too. */
    private final RecentPeak limitOfQuorum = new RecentPeak(DataDisk.LATE_SECONDS);

    private long cleanedRevision = -1;
    private long cleanedNs;

    /** How many more bytes can be published, for this server's disk and for those of a quorum. */
    private record Room(long free, long here, long ofQuorum) {}

    /** @param applyBudget writes a command that only drops old versions */
    DiskReserve(
            DataDisk disk,
            LogApplier applier,
            ReopeningLog commands,
            HistoryBudget budget,
            Supplier<CompletableFuture<?>> applyBudget) {
        this.disk = disk;
        this.applier = applier;
        this.commands = commands;
        this.budget = budget;
        this.applyBudget = applyBudget;
    }

    /** Watches the disk until the workers close. */
    void start(Workers workers) {
        Lane opened = workers.open(CHECKS);
        admissible = 0;
        lane = opened;
        opened.every(1_000, this::onSecond);
    }

    /** Calls {@code write} when the disk has room for the command, which is usually at once. */
    <T> CompletableFuture<T> whenRoom(ConfigCommand command, Supplier<CompletableFuture<T>> write) {
        long bytes = bytesOf(command);
        Lane checks = lane;
        if (checks == null || bytes == 0 || (waitingBytes.get() == 0 && admitted.get() + bytes <= admissible)) {
            return admit(bytes, write);
        }
        if (waitingBytes.get() > WaitingCommands.MAX_WAITING_BYTES) {
            return CompletableFuture.failedFuture(WaitingCommands.tooMany());
        }
        waitingBytes.addAndGet(bytes);
        // Completed last, so that the lane admits each publish before it checks the next one.
        CompletableFuture<Long> queued = new CompletableFuture<>();
        CompletableFuture<T> written = queued.thenApplyAsync(this::makeRoom, checks)
                .completeOnTimeout(full("freeing space takes too long"), TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .whenComplete((shortage, failure) -> waitingBytes.addAndGet(-bytes))
                .thenCompose(shortage -> {
                    if (!shortage.isEmpty()) {
                        throw RegistryException.unavailable(ErrorText.WRITE_FAILED.of(shortage))
                                .retryAfter(WaitingCommands.RETRY_MS);
                    }
                    return admit(bytes, write);
                });
        queued.complete(bytes);
        return written;
    }

    private static long bytesOf(ConfigCommand command) {
        if (command instanceof ConfigCommand.Publish publish) {
            return PUBLISH_BYTES + publish.content().length;
        } else if (command instanceof ConfigCommand.StartRollout start) {
            return PUBLISH_BYTES + start.content().length;
        }
        return command instanceof ConfigCommand.Batch batch
                ? batch.commands().stream().mapToLong(DiskReserve::bytesOf).sum()
                : 0;
    }

    private <T> CompletableFuture<T> admit(long bytes, Supplier<CompletableFuture<T>> write) {
        CompletableFuture<T> written = write.get();
        admitted.addAndGet(bytes);
        return written.whenComplete((result, failure) -> completed.addAndGet(bytes));
    }

    /** Begins to free space before publishes must wait, also for those that other members write. */
    synchronized void onSecond() {
        countSecond();
        var unused = measure();
        budget.onSecond();
        cleanUp(DataDisk.reserve(disk.capacity()) / COPIES);
        Room room = measure();
        problem = historyCanYield(room, PUBLISH_BYTES) ? "" : shortage(room, PUBLISH_BYTES);
    }

    /**
     * Returns why there is no room for these bytes; empty if there is. A snapshot may begin at any time and take space,
     * so each decision rests on one measurement.
     */
    private synchronized String makeRoom(long bytes) {
        cleanUp(bytes);
        Room room = measure();
        int idleRounds = 0;
        // The estimate of what a version frees may be too high, so this goes on for as long as it drops something.
        while (historyCanYield(room, bytes) && idleRounds < MAX_IDLE_ROUNDS) {
            long missing = bytes - room.here() - disk.recentlyLost() / COPIES;
            if (missing > 0) {
                long before = budget.droppable().disk();
                budget.whileFreeing(missing, () -> cleanUp(bytes));
                idleRounds = budget.droppable().disk() < before ? 0 : idleRounds + 1;
            } else if (!awaitSecond(bytes)) {
                break;
            }
            room = measure();
        }
        return shortage(room, bytes);
    }

    /**
     * Waits for space that has only just gone, because the file system may not have reported yet that it is free. After
     * {@link DataDisk#LATE_SECONDS} of this, the shortage counts as lasting.
     *
     * @return false if the server is stopping
     */
    private boolean awaitSecond(long bytes) {
        try {
            for (long ms = 0; ms < 1_000; ms += RECHECK_MS) {
                Threads.sleep(RECHECK_MS, "waiting for disk space");
                if (fits(bytes)) {
                    return true;
                }
            }
        } catch (IOException stopping) {
            return false;
        }
        countSecond();
        return true;
    }

    private void countSecond() {
        disk.onSecond();
        limitOfQuorum.nextPeriod();
    }

    /** Whether these bytes do not fit, but may without history. A publish that is too large anyway must not erase it. */
    private boolean historyCanYield(Room room, long bytes) {
        long missing = bytes - room.here();
        long history = budget.droppable().disk();
        if (missing <= 0 || history == 0 || room.ofQuorum() < bytes) {
            return false;
        }
        return missing <= history || dataBytes() - history + bytes <= DataDisk.hardLimit(disk.capacity());
    }

    private String shortage(Room room, long bytes) {
        if (room.here() < bytes) {
            return full("publishes leave room for a snapshot, drains and deletions, and only " + room.free()
                    + " bytes are free");
        }
        return room.ofQuorum() < bytes ? "the disks of too many other members are full" : "";
    }

    private String full(String detail) {
        return "the disk of " + disk.directory() + " is full: " + detail;
    }

    /** Frees space until these bytes fit, with the cheapest step first. */
    private void cleanUp(long bytes) {
        CommandLog open = commands.lastOpened();
        if (open == null || fits(bytes)) {
            return;
        }
        try {
            awaitAdmitted();
            long revision = applier.state().configs().revision();
            if (revision == cleanedRevision && System.nanoTime() - cleanedNs < REPEAT_NS && !budget.isExceeded()) {
                return;
            }
            open.dropReplacedFiles();
            if (!fits(bytes)) {
                dropContents(open);
            }
            if (!fits(bytes)) {
                cleanedRevision = revision;
                cleanedNs = System.nanoTime();
                shortenLog(open);
            }
        } catch (IOException failure) {
            log.warn("no space could be freed in {}: {}", disk.directory(), failure.getMessage());
        }
    }

    private boolean fits(long bytes) {
        return measure().here() >= bytes;
    }

    /** Publishes that are on their way count in full, although a part of them is on the disk already. */
    private void awaitAdmitted() throws IOException {
        long target = admitted.get();
        for (long ms = 0; ms < SETTLE_MS && completed.get() < target; ms += POLL_MS) {
            Threads.sleep(POLL_MS, "waiting for earlier publishes");
        }
    }

    private void dropContents(CommandLog open) throws IOException {
        if (budget.isExceeded()) {
            // The log reports its own failure, and removing contents may be what lets it write again.
            await(applyBudget.get().handle((revision, failure) -> true));
            // That command may have begun a snapshot, during which no content is removed.
            open.dropReplacedFiles();
        }
        await(applier.removeUnusedContentsNow());
    }

    private void shortenLog(CommandLog open) throws IOException {
        if (measure().free() > dataBytes()) {
            open.takeSnapshot();
            open.dropReplacedFiles();
            await(applier.removeUnusedContentsNow());
        }
    }

    private static void await(CompletableFuture<?> step) throws IOException {
        Threads.await(step.orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS), "freeing disk space");
    }

    private Room measure() {
        // Read first, so that a publish that completes meanwhile counts twice rather than never.
        long done = completed.get();
        ConfigState configs = applier.state().configs();
        long unwritten = configs.contents().unwrittenBytes();
        long data = dataBytes();
        long free = disk.measure(data);

        CommandLog open = commands.lastOpened();
        List<DiskCapacity> others = open == null ? List.of() : open.otherDiskCapacities();
        DiskCapacity smallest = others.stream().reduce(disk.capacities(), DiskCapacity::min);
        long ofOthers = DataDisk.hardLimit(ofQuorum(others)) - serviceBytes();
        limitOfQuorum.add(ofOthers);
        // History must give way within seconds where a quorum could no longer write a snapshot.
        budget.onDiskMeasured(new DiskCapacity(
                DataDisk.softLimit(smallest.now()) - serviceBytes(),
                Math.min(limitOfQuorum.highest(), DataDisk.softLimit(smallest.recent()) - serviceBytes())));
        long here = (free - unwritten - data - DataDisk.reserve(disk.capacity())) / COPIES;
        long ofQuorum = ofOthers - budget.kept().disk();
        admissible = done + Math.min(here, ofQuorum);
        long onTheirWay = admitted.get() - done;
        return new Room(free, here - onTheirWay, ofQuorum - onTheirWay);
    }

    /** The capacity that enough others have for a quorum with this server. A minority's full disks stop no publish. */
    private static long ofQuorum(List<DiskCapacity> others) {
        return others.stream()
                .map(DiskCapacity::now)
                .sorted(Comparator.reverseOrder())
                .limit((others.size() + 1) / 2)
                .reduce(Long.MAX_VALUE, Math::min);
    }

    /** The size of the next snapshot, by estimate. */
    private long dataBytes() {
        OldVersions versions = applier.state().configs().oldVersions();
        return serviceBytes()
                + versions.protectedSize().disk()
                + versions.droppable(true).disk();
    }

    private long serviceBytes() {
        return applier.state().services().usage().bytes();
    }

    Stream<Problem> problems() {
        return Problem.Kind.DISK_SPACE.because(problem);
    }
}
