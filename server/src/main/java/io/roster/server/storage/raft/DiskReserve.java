// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigState;
import io.roster.server.config.OldVersions;
import io.roster.server.core.model.Budget;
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
 * this room waits until space has been freed, and is rejected if there is none to free. It never drops history
 * that is within its budget. Thread: any; only its lane waits for the disk, and holds this object's monitor meanwhile.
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

    /** If the configurations have not changed, a cleanup that has freed too little is repeated after this time. */
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(30);

    private final DataDisk disk;
    private final LogApplier applier;
    private final ReopeningLog commands;
    private final HistoryBudget budget;
    private final Supplier<CompletableFuture<?>> applyBudget;

    /** The bytes of all publishes so far that were passed to the log, and of those that it has completed. */
    private final AtomicLong admitted = new AtomicLong();

    private final AtomicLong completed = new AtomicLong();

    /** The publishes that wait for space, by sender. */
    private final Budget waitingBytes = WaitingCommands.bytesBudget(Budget.MOST);

    /** How far {@link #admitted} may grow, according to the last measurement. */
    private volatile long admissible = Long.MAX_VALUE;

    /** Null until {@link #start}. */
    private volatile @Nullable Lane lane;

    private volatile String problem = "";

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

    /** Calls {@code write} when the disk has room for the command, usually at once. The sender is charged meanwhile. */
    <T> CompletableFuture<T> whenRoom(String sender, ConfigCommand command, Supplier<CompletableFuture<T>> write) {
        long bytes = bytesOf(command);
        Lane checks = lane;
        if (checks == null || bytes == 0 || (waitingBytes.used() == 0 && admitted.get() + bytes <= admissible)) {
            return admit(bytes, write);
        }
        if (!waitingBytes.fits(sender, bytes)) {
            return CompletableFuture.failedFuture(WaitingCommands.tooMany());
        }
        waitingBytes.count(sender, bytes);
        // Completed last, so that the lane admits each publish before it checks the next one.
        CompletableFuture<Long> queued = new CompletableFuture<>();
        CompletableFuture<T> written = queued.thenApplyAsync(this::makeRoom, checks.of(sender))
                .completeOnTimeout(full("freeing space takes too long"), TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .whenComplete((shortage, failure) -> waitingBytes.count(sender, -bytes))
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
        Room room = cleanUp(DataDisk.reserve(disk.capacity()) / COPIES);
        budget.onSecond();
        problem = shortage(room, PUBLISH_BYTES);
    }

    /** Returns why there is no room for these bytes; empty if there is. */
    private synchronized String makeRoom(long bytes) {
        return shortage(cleanUp(bytes), bytes);
    }

    private String shortage(Room room, long bytes) {
        if (room.here() < bytes) {
            return full("publishes leave room for a snapshot, drains and deletions, and only " + room.free()
                    + " bytes are free" + historyAdvice());
        }
        return room.ofQuorum() < bytes ? "the disks of too many other members are full" + historyAdvice() : "";
    }

    private String historyAdvice() {
        long history = budget.allowedDiskBytes();
        return history == 0
                ? ""
                : "; old versions take " + history + " bytes, and a lower config-history-bytes drops them";
    }

    private String full(String detail) {
        return "the disk of " + disk.directory() + " is full: " + detail;
    }

    /**
     * Frees space until these bytes fit, with the cheapest step first. Returns the measurement that has ended this,
     * because a snapshot may begin at any time and take the space for a moment.
     */
    private Room cleanUp(long bytes) {
        CommandLog open = commands.lastOpened();
        Room room = measure();
        if (open == null || room.here() >= bytes) {
            return room;
        }
        try {
            awaitAdmitted();
            long revision = applier.state().configs().revision();
            if (revision == cleanedRevision && System.nanoTime() - cleanedNs < REPEAT_NS && !budget.isExceeded()) {
                return measure();
            }
            open.dropReplacedFiles();
            room = measure();
            if (room.here() < bytes) {
                dropContents(open);
                room = measure();
            }
            if (room.here() < bytes) {
                cleanedRevision = revision;
                cleanedNs = System.nanoTime();
                shortenLog(open);
                room = measure();
            }
        } catch (IOException failure) {
            log.warn("no space could be freed in {}: {}", disk.directory(), failure.getMessage());
        }
        return room;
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
        long smallestSize = others.stream()
                .mapToLong(DiskCapacity::size)
                .reduce(disk.capacities().size(), Math::min);
        budget.onDiskMeasured(DataDisk.softLimit(smallestSize) - serviceBytes());
        long here = (free - unwritten - data - DataDisk.reserve(disk.capacity())) / COPIES;
        long ofQuorum = DataDisk.hardLimit(ofQuorum(others)) - currentBytes() - budget.allowedDiskBytes();
        admissible = done + Math.min(here, ofQuorum);
        long onTheirWay = admitted.get() - done;
        return new Room(free, here - onTheirWay, ofQuorum - onTheirWay);
    }

    /** The capacity that enough others have for a quorum with this server. A minority's full disks stop no publish. */
    private static long ofQuorum(List<DiskCapacity> others) {
        return others.stream()
                .map(DiskCapacity::usable)
                .sorted(Comparator.reverseOrder())
                .limit((others.size() + 1) / 2)
                .reduce(Long.MAX_VALUE, Math::min);
    }

    /** The size of the next snapshot, by estimate. */
    private long dataBytes() {
        return currentBytes() + versions().droppable(true).disk();
    }

    /** The data that no budget drops. */
    private long currentBytes() {
        return serviceBytes() + versions().protectedSize().disk();
    }

    private OldVersions versions() {
        return applier.state().configs().oldVersions();
    }

    private long serviceBytes() {
        return applier.state().services().usage().bytes();
    }

    Stream<Problem> problems() {
        return Problem.Kind.DISK_SPACE.because(problem);
    }
}
