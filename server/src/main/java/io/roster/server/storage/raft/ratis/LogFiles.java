// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.roster.server.files.Leftovers;
import io.roster.server.files.PrivateFiles;
import io.roster.server.storage.format.NewerVersionException;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.format.UnusableRecordsException;
import io.roster.server.storage.raft.CommandLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of the log, read without Ratis: to find damage before Ratis opens them, and to copy the durable data while a
 * server uses them. Used by one thread.
 *
 * <p>Ratis cannot tell an entry that a crash has torn from a damaged one. {@code RatisDefectsTest} shows that in {@code
 * aTornLastEntryPreventsTheStart} and {@code theLenientPolicyAlsoDropsAcknowledgedEntries}.
 */
final class LogFiles {

    private static final Logger log = LoggerFactory.getLogger(LogFiles.class);

    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-(\\d+))?");
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.\\d+_(\\d+)");

    /** Ratis keeps a checksum file next to each snapshot, which also shows that there was one. */
    private static final String CHECKSUM = ".md5";

    /** The directory of the snapshots. */
    static final String SNAPSHOTS = "sm";

    private final Path directory;
    private final Path current;
    private final Path snapshots;
    private final LogMetadata metadata;

    /** The files that are damaged or useless, and that others replace. */
    private final List<Path> replaced = new ArrayList<>();

    /** What is wrong with those. */
    private final List<String> problems = new ArrayList<>();

    /** The index of the newest snapshot that was written, and of the newest intact one; -1 without one. */
    private long newestSnapshot = -1;

    private long intactSnapshot = -1;

    /** The index of the last entry in the segments that were read, or -1. */
    private long lastEntry = -1;

    private @Nullable LogSegment torn;
    private @Nullable String doubt;

    /** An object serves one call of {@link #prepare}, {@link #read} or {@link #dropSnapshotsBefore}. */
    LogFiles(Path directory) throws IOException {
        Path group = groupIn(directory);
        this.directory = directory;
        this.current = group.resolve("current");
        this.snapshots = group.resolve(SNAPSHOTS);
        this.metadata = new LogMetadata(directory);
    }

    /** Ratis's own directory. */
    static Path groupIn(Path directory) {
        return directory.resolve(RatisLog.GROUP.getUuid().toString());
    }

    /** Where Ratis receives the snapshots of a leader. */
    static Path receivedIn(Path directory) {
        return groupIn(directory).resolve("tmp");
    }

    static boolean isSnapshot(Path file) {
        return SNAPSHOT.matcher(String.valueOf(file.getFileName())).matches();
    }

    /**
     * A file and the indexes in its name.
     *
     * @param last that of the last entry of a closed segment; otherwise -1
     */
    private record Numbered(Path path, long index, long last) {}

    @FunctionalInterface
    private interface Receiver<T> {
        void accept(T value) throws IOException;
    }

    /**
     * Makes the files ready for Ratis. Removes an entry that was being written when the process ended: it was never
     * acknowledged. Removes or rebuilds damaged files whose content is in the others.
     *
     * @return the newest snapshot, or null if there is none
     * @throws DamagedLogException if anything else is damaged or missing
     */
    @Nullable
    Path prepare() throws IOException {
        endInstallation();
        Path snapshot = findSnapshot(file -> {});
        List<Numbered> segments = list(current, SEGMENT);
        readSegments(segments, null);
        checkEnd(segments);
        if (metadata.isOnlyCopy() && openSegment(segments) == null) {
            log.warn(
                    "{} is missing. This can happen in a crash; if it was deleted, restore a backup for its changes",
                    current.resolve("log_inprogress_" + (lastEntry + 1)));
        }
        if (last() >= 0) {
            metadata.repair(intactSnapshot);
        }
        metadata.repairVote(last() >= 0);
        problems.forEach(problem -> log.warn("{}; the other files of the Raft log replace it", problem));
        for (Path file : replaced) {
            Files.deleteIfExists(file);
        }
        if (torn != null) {
            log.warn(
                    "{}: the last entry, at offset {}, was not written completely. This is normal after a crash;"
                            + " otherwise the file was truncated, and a standalone server needs a backup for later changes",
                    torn.file(),
                    torn.end());
            torn.repair();
        }
        dropDamagedChecksums();
        Leftovers.delete(snapshots, "*.tmp");
        Leftovers.delete(receivedIn(directory), "*");
        return snapshot;
    }

    /**
     * Ratis installs a received snapshot in three steps: it renames the old directory, renames the new one, and deletes
     * the old one. After a crash between them, this returns to the old one or deletes it.
     */
    private void endInstallation() throws IOException {
        Path group = groupIn(directory);
        if (!Files.isDirectory(group)) {
            return;
        }
        try (DirectoryStream<Path> renamed = Files.newDirectoryStream(group, SNAPSHOTS + ".tmp*")) {
            for (Path old : renamed) {
                if (Files.exists(snapshots)) {
                    Leftovers.delete(old);
                } else {
                    Files.move(old, snapshots);
                }
            }
        }
    }

    /** Deletes the snapshots before an index that a later, intact one replaces. They only help if that gets damaged. */
    void dropSnapshotsBefore(long index) throws IOException {
        List<Numbered> all = list(snapshots, SNAPSHOT);
        if (all.size() < 2 || findSnapshot(file -> {}) == null) {
            return;
        }
        for (Numbered snapshot : all) {
            if (snapshot.index() < Math.min(index, intactSnapshot)) {
                Files.deleteIfExists(Path.of(snapshot.path() + CHECKSUM));
                Files.deleteIfExists(snapshot.path());
            }
        }
    }

    /** Ratis ignores all snapshots if it cannot read the checksum file of any. The newest one is written again. */
    private void dropDamagedChecksums() throws IOException {
        for (Numbered snapshot : list(snapshots, SNAPSHOT)) {
            try {
                var unused = MD5FileUtil.readStoredMd5ForFile(snapshot.path().toFile());
            } catch (IOException damaged) {
                Files.deleteIfExists(Path.of(snapshot.path() + CHECKSUM));
            }
        }
    }

    /** Why {@link #prepare} suspects that a member has lost entries, or null. An interrupted copy looks the same. */
    @Nullable
    String doubt() {
        return doubt;
    }

    /**
     * Passes on the newest intact snapshot and the commands after it. Changes no file.
     *
     * @param isDamageAccepted whether to stop at damage instead of failing
     */
    void read(CommandLog.Applier applier, boolean isDamageAccepted) throws IOException {
        read(applier, isDamageAccepted, Long.MAX_VALUE);
    }

    /** Leaves out the entries after an index. */
    void read(CommandLog.Applier applier, boolean isDamageAccepted, long lastIndex) throws IOException {
        findSnapshot(file -> accepting(isDamageAccepted, applier::load, file));
        List<Numbered> segments = list(current, SEGMENT);
        if (isDamageAccepted
                && intactSnapshot < 0
                && !segments.isEmpty()
                && segments.get(0).index() > 0) {
            log.warn("{}; only later changes are kept", missing(segments.get(0).index() - 1));
            lastEntry = segments.get(0).index() - 1;
        }
        Receiver<LogSegment.Entry> apply = entry -> {
            if (entry.index() <= lastIndex) {
                var unused = LogEntries.apply(
                        applier,
                        entry.index(),
                        UnsafeByteOperations.unsafeWrap(Objects.requireNonNull(entry.content())));
            }
        };
        try {
            readSegments(segments, entry -> accepting(isDamageAccepted, apply, entry));
            checkEnd(segments);
        } catch (DamagedLogException damage) {
            if (!isDamageAccepted) {
                throw damage;
            }
            log.warn("{}; any changes after entry {} are left out", damage.problem(), last());
        }
    }

    /** If damage is accepted, data that cannot be applied counts as damage. A newer version or a full disk does not. */
    private <T> void accepting(boolean isDamageAccepted, Receiver<T> receiver, T value) throws IOException {
        try {
            receiver.accept(value);
        } catch (IOException unusable) {
            if (!isDamageAccepted
                    || unusable instanceof NewerVersionException
                    || unusable.getCause() instanceof UncheckedIOException) {
                throw unusable;
            }
            throw new DamagedLogException(directory, PrivateFiles.problem(unusable));
        }
    }

    private static List<Numbered> list(Path directory, Pattern pattern) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString().replace(CHECKSUM, ""))
                    .distinct()
                    .map(pattern::matcher)
                    .filter(Matcher::matches)
                    .map(name -> new Numbered(
                            directory.resolve(name.group()),
                            Long.parseLong(name.group(1)),
                            name.groupCount() < 2 || name.group(2) == null ? -1 : Long.parseLong(name.group(2))))
                    .sorted(Comparator.comparingLong(Numbered::index))
                    .toList();
        }
    }

    /** Passes on and returns the newest intact snapshot; null if there is none. */
    private @Nullable Path findSnapshot(Receiver<Path> receiver) throws IOException {
        for (Numbered snapshot : Lists.reverse(list(snapshots, SNAPSHOT))) {
            newestSnapshot = Math.max(newestSnapshot, snapshot.index());
            try {
                check(snapshot.path());
                receiver.accept(snapshot.path());
                intactSnapshot = snapshot.index();
                return snapshot.path();
            } catch (DamagedLogException damage) {
                problems.add(damage.problem());
                replaced.addAll(List.of(snapshot.path(), Path.of(snapshot.path() + CHECKSUM)));
            }
        }
        return null;
    }

    /** A snapshot of a newer server is not damaged: this server must neither replace it nor go on without it. */
    private void check(Path snapshot) throws IOException {
        try {
            new RecordFile(snapshot).check();
        } catch (NoSuchFileException missing) {
            throw new DamagedLogException(directory, snapshot + " is missing");
        } catch (UnusableRecordsException problem) {
            throw new DamagedLogException(
                    directory,
                    snapshot + " is damaged between offset 0 and " + Files.size(snapshot) + ": "
                            + problem.getMessage());
        }
    }

    /** The index up to which the data is complete. */
    private long last() {
        return Math.max(intactSnapshot, lastEntry);
    }

    /**
     * Checks that the segments follow the snapshot and each other without a gap.
     *
     * @param commands receives the entries with commands after the snapshot
     */
    private void readSegments(List<Numbered> segments, @Nullable Receiver<LogSegment.Entry> commands)
            throws IOException {
        for (int i = 0; i < segments.size(); i++) {
            Numbered file = segments.get(i);
            if (file.index() > last() + 1) {
                throw new DamagedLogException(directory, missing(file.index() - 1));
            }
            if (file.index() > lastEntry + 1) {
                // Ratis accepts no gap, even if the snapshot covers it.
                segments.subList(0, i).forEach(earlier -> replaced.add(earlier.path()));
                lastEntry = file.index() - 1;
            }
            String problem = problem(file, readSegment(file.path(), commands), i == segments.size() - 1);
            if (problem != null) {
                if (file.last() < 0 || file.last() > intactSnapshot) {
                    throw new DamagedLogException(directory, problem);
                }
                problems.add(problem);
                segments.subList(0, i + 1).forEach(covered -> replaced.add(covered.path()));
                lastEntry = file.last();
            }
        }
    }

    private LogSegment readSegment(Path file, @Nullable Receiver<LogSegment.Entry> commands) throws IOException {
        LogSegment segment = commands == null ? LogSegment.check(file) : LogSegment.read(file);
        for (LogSegment.Entry entry : segment.entries()) {
            if (commands != null && entry.index() > last() && entry.content() != null) {
                commands.accept(entry);
                lastEntry = entry.index();
            }
        }
        lastEntry = Math.max(lastEntry, segment.lastIndex());
        metadata.onSegment(segment);
        return segment;
    }

    private @Nullable String problem(Numbered file, LogSegment segment, boolean isLast) {
        String damaged = file.path() + " is damaged at offset " + segment.end() + ": ";
        if (isLast && file.last() < 0 && segment.isTorn()) {
            torn = segment;
        } else if (segment.damage() != null) {
            return damaged + segment.damage();
        } else if (segment.lastIndex() < file.last()) {
            return damaged + "it ends before entry " + file.last();
        }
        return null;
    }

    /** Checks that the log is as long as the other files say. */
    private void checkEnd(List<Numbered> segments) throws IOException {
        if (last() < newestSnapshot) {
            throw new DamagedLogException(directory, missing(newestSnapshot));
        }
        // A leader sends a snapshot and its group without their entries. The only copy has written them itself.
        boolean isOnlyCopy = metadata.isOnlyCopy();
        long expected = Math.max(newestSnapshot, metadata.savedIndex());
        if ((isOnlyCopy ? lastEntry : last()) >= expected) {
            return;
        }
        Path open = openSegment(segments);
        doubt = (open != null ? open + " is truncated" : current.resolve("log_inprogress_") + "* is missing")
                + " (expected: entries up to at least " + expected + ")";
        if (isOnlyCopy) {
            throw new DamagedLogException(directory, doubt);
        }
    }

    private static @Nullable Path openSegment(List<Numbered> segments) {
        Numbered end = Iterables.getLast(segments, null);
        return end == null || end.last() >= 0 ? null : end.path();
    }

    /** Names the file that had the entries from {@link #last} until an index. */
    private String missing(long until) {
        if (last() < newestSnapshot) {
            return problems.get(0);
        }
        return current.resolve("log_") + "* or " + snapshots.resolve("snapshot.") + "* with entries " + (last() + 1)
                + " to " + until + " is missing";
    }
}
