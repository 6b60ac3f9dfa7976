// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.files;

import io.roster.server.outcome.Problem;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads files when they change, on a lane. It polls, because a mounted Kubernetes secret changes by
 * replacing a symbolic link, and a watch on the file does not report this. The lane enforces revocations, so it
 * accepts no other work: a caller could delay them. Thread: any.
 */
public final class FileWatcher implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(FileWatcher.class);

    /** Runs only its timer. */
    private static final Purpose CHECKS = new Purpose("file-reload", "checks of files", 1, 0);

    private final List<Runnable> checks = new CopyOnWriteArrayList<>();
    private final List<Watched> watched = new CopyOnWriteArrayList<>();
    private final Lane lane;

    /** Reads files and replaces the earlier content. */
    @FunctionalInterface
    public interface Reload {
        /**
         * Reads the files.
         *
         * @throws IOException if they are invalid or unreadable; the previous version stays in use
         */
        void read() throws IOException;
    }

    public FileWatcher(Workers workers) {
        this.lane = workers.open(CHECKS);
    }

    /**
     * Reloads files whenever one of them has changed.
     *
     * @param before the state of the files before they were read for the first time
     */
    public void watch(FileStates before, Reload reload) {
        Watched files = new Watched(before, reload);
        watched.add(files);
        checks.add(files::check);
    }

    /** The files whose last change was rejected. Only the log has the errors, because they may quote a file. */
    public Stream<Problem> problems() {
        return watched.stream()
                .filter(each -> each.isRejected)
                .map(each -> new Problem(
                        Problem.Kind.FILE_RELOAD,
                        "the changed " + each.last.files()
                                + " could not be loaded, so the previous version stays in use; see the server's log"));
    }

    /** Adds a task to each check. It must neither block nor throw. */
    public void onEachCheck(Runnable task) {
        checks.add(task);
    }

    /** Starts to check the files periodically. */
    public void start(long periodMs) {
        lane.every(periodMs, this::check);
    }

    /** Checks all files once. */
    public void check() {
        checks.forEach(Runnable::run);
    }

    @Override
    public void close() {
        lane.close();
    }

    /**
     * The states of some files; two are equal if no file has changed. Immutable.
     *
     * @param states the time of the last change, the size and the file key of each file
     */
    public record FileStates(List<Path> files, List<String> states) {

        /** Reads the present states. */
        public static FileStates of(List<Path> files) {
            List<String> states = new ArrayList<>();
            for (Path file : files) {
                try {
                    BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
                    states.add(now.lastModifiedTime() + "/" + now.size() + '/' + now.fileKey());
                } catch (IOException gone) {
                    states.add("gone");
                }
            }
            return new FileStates(List.copyOf(files), List.copyOf(states));
        }
    }

    /** Some files and their states when they were last read. Only the lane changes it. */
    private static final class Watched {

        private final Reload reload;
        private volatile FileStates last;
        private volatile boolean isRejected;

        Watched(FileStates last, Reload reload) {
            this.reload = reload;
            this.last = last;
        }

        void check() {
            FileStates now = FileStates.of(last.files());
            if (now.equals(last)) {
                return;
            }
            // Set before reading, so that the next check finds a change that happens meanwhile.
            last = now;
            try {
                reload.read();
                isRejected = false;
                log.info("reloaded {}", now.files());
            } catch (IOException unusable) {
                isRejected = true;
                log.error("NOT RELOADED, the previous version stays in use: {}", unusable.getMessage());
            } catch (RuntimeException | Error failure) {
                isRejected = true;
                // Not thrown again: the other files must still be checked.
                log.error("NOT RELOADED, the previous version stays in use: {}", now.files(), failure);
            }
        }
    }
}
