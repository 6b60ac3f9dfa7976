// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable.ratis;

import io.roster.server.durable.CommandLog;
import io.roster.server.storage.NewerVersionException;
import io.roster.server.storage.RecordFile;
import io.roster.server.storage.UnusableRecordsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of the log, read without Ratis: to find damage before Ratis opens them, and to copy the durable data while a
 * server uses them. Used by one thread.
 */
final class LogFiles {

    private static final Logger log = LoggerFactory.getLogger(LogFiles.class);

    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");

    private final Path directory;
    private final Path group;

    LogFiles(Path directory) {
        this.directory = directory;
        this.group = directory.resolve(RatisLog.GROUP.getUuid().toString());
    }

    /** A file and the index in its name. */
    private record Numbered(Path path, long index) {}

    private static List<Numbered> list(Path directory, Pattern pattern, int group) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            List<Numbered> found = new ArrayList<>();
            for (Path file : files.toList()) {
                Matcher name = pattern.matcher(file.getFileName().toString());
                if (name.matches()) {
                    found.add(new Numbered(file, Long.parseLong(name.group(group))));
                }
            }
            found.sort(Comparator.comparingLong(Numbered::index));
            return found;
        }
    }

    private List<Numbered> segments() throws IOException {
        return list(group.resolve("current"), SEGMENT, 1);
    }

    private List<Numbered> snapshots() throws IOException {
        return list(group.resolve("sm"), SNAPSHOT, 2);
    }

    /**
     * Makes the files ready for Ratis: removes an entry that was being written when the process ended. It was never
     * acknowledged.
     *
     * @return the newest snapshot, or null if there is none
     * @throws IOException if anything else is damaged
     */
    @Nullable
    Path prepare() throws IOException {
        List<Numbered> snapshots = snapshots();
        Path newest =
                snapshots.isEmpty() ? null : snapshots.get(snapshots.size() - 1).path();
        if (newest != null) {
            check(newest);
        }
        List<Numbered> segments = segments();
        for (int i = 0; i < segments.size(); i++) {
            Path file = segments.get(i).path();
            LogSegment segment = LogSegment.check(file);
            if (segment.damage() == null) {
                continue;
            }
            if (i < segments.size() - 1 || !segment.isTorn()) {
                throw damaged(file, "at offset " + segment.end(), segment.damage());
            }
            log.warn("{}: the last entry, at offset {}, was not written completely", file, segment.end());
            segment.repair();
        }
        return newest;
    }

    /** A snapshot of a newer server is not damaged: this server must neither replace it nor go on without it. */
    private void check(Path snapshot) throws IOException {
        try {
            new RecordFile(snapshot).check();
        } catch (UnusableRecordsException problem) {
            throw damaged(
                    snapshot, "between offset 0 and " + Files.size(snapshot), String.valueOf(problem.getMessage()));
        }
    }

    /** The files have other content than was written. */
    static final class DamagedException extends IOException {

        private static final long serialVersionUID = 1;

        DamagedException(String message) {
            super(message);
        }
    }

    private IOException damaged(Path file, String place, String problem) {
        return new DamagedException(file + " is damaged " + place + ": " + problem
                + ". To go on without this and all later changes, run: java -jar roster-server.jar recover --data-dir "
                + directory.toAbsolutePath().normalize().getParent());
    }

    /**
     * Passes on the newest snapshot and the commands after it.
     *
     * @param isDamageAccepted whether to stop at damage instead of failing
     */
    void read(CommandLog.Applier applier, boolean isDamageAccepted) throws IOException {
        long last = load(applier, isDamageAccepted);
        for (Numbered file : segments()) {
            LogSegment segment = LogSegment.read(file.path());
            for (LogSegment.Entry entry : segment.entries()) {
                if (entry.index() > last + 1 && last >= 0) {
                    if (isDamageAccepted) {
                        return;
                    }
                    throw new IOException(file.path() + " begins with entry " + entry.index() + " (expected: "
                            + (last + 1) + "): the log has changed while it was read; try again");
                }
                if (entry.index() > last) {
                    if (entry.content() != null && !apply(applier, entry, isDamageAccepted)) {
                        return;
                    }
                    last = entry.index();
                }
            }
            if (segment.damage() != null && !segment.isTorn()) {
                if (isDamageAccepted) {
                    return;
                }
                throw damaged(file.path(), "at offset " + segment.end(), segment.damage());
            }
        }
    }

    /** Returns false if an entry cannot be applied, but damage is accepted. */
    private static boolean apply(CommandLog.Applier applier, LogSegment.Entry entry, boolean isDamageAccepted)
            throws IOException {
        try {
            var unused = LogEntries.apply(applier, entry.index(), Objects.requireNonNull(entry.content()));
            return true;
        } catch (IOException unusable) {
            if (!isDamageAccepted || unusable instanceof NewerVersionException) {
                throw unusable;
            }
            log.warn("{}; this and all later changes are left out", unusable.getMessage());
            return false;
        }
    }

    /** Loads the newest usable snapshot; returns its index, or -1 if there is none. */
    private long load(CommandLog.Applier applier, boolean isDamageAccepted) throws IOException {
        List<Numbered> snapshots = snapshots();
        for (int i = snapshots.size() - 1; i >= 0; i--) {
            Numbered snapshot = snapshots.get(i);
            try {
                check(snapshot.path());
                applier.load(snapshot.path());
                return snapshot.index();
            } catch (IOException damaged) {
                if (!isDamageAccepted || damaged instanceof NewerVersionException) {
                    throw damaged;
                }
                log.warn("{}", damaged.getMessage());
            }
        }
        return -1;
    }
}
