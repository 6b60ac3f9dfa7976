// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.stall;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** When a thread ran, and when it waited for a core, from the statistics of the Linux scheduler. Used by one thread. */
final class ThreadSchedule implements Closeable {
    private final RandomAccessFile statistics;
    private final String running;
    private final String waiting;
    private final Timeline runs = new Timeline();
    private final Timeline waits = new Timeline();
    private final byte[] line = new byte[64];
    private long ranNs = -1;
    private long waitedNs;

    private ThreadSchedule(Path thread, String running, String waiting) throws IOException {
        this.statistics = new RandomAccessFile(thread.resolve("schedstat").toFile(), "r");
        this.running = running;
        this.waiting = waiting;
    }

    /** Opens the threads of a process whose names have a prefix. The last arguments name their two activities. */
    static List<ThreadSchedule> of(long pid, String prefix, String running, String waiting) throws IOException {
        List<ThreadSchedule> found = new ArrayList<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path thread : threads) {
                if (nameOf(thread).startsWith(prefix)) {
                    found.add(new ThreadSchedule(thread, running, waiting));
                }
            }
        }
        return found;
    }

    private static String nameOf(Path thread) {
        try {
            return Files.readString(thread.resolve("comm"));
        } catch (IOException ended) {
            return "";
        }
    }

    /** Linux adds a wait to its counter when the wait ends, so what is new is taken to have ended just now. */
    void sample() throws IOException {
        statistics.seek(0);
        String[] fields = new String(line, 0, statistics.read(line), StandardCharsets.US_ASCII).split(" ", 3);
        long nowNs = System.nanoTime();
        long totalRanNs = Long.parseLong(fields[0]);
        long totalWaitedNs = Long.parseLong(fields[1]);
        if (ranNs >= 0) {
            long runStartNs = nowNs - (totalRanNs - ranNs);
            runs.add(runStartNs, nowNs, running);
            waits.add(runStartNs - (totalWaitedNs - waitedNs), runStartNs, waiting);
        }
        ranNs = totalRanNs;
        waitedNs = totalWaitedNs;
    }

    List<Timeline> timelines() {
        return List.of(runs, waits);
    }

    @Override
    public void close() throws IOException {
        statistics.close();
    }
}
