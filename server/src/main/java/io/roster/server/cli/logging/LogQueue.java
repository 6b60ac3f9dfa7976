// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Queues log lines for a separate thread that writes them. Callers never wait for the output. If {@value #MAX_BYTES}
 * bytes are waiting, further lines are dropped, and their number is logged later. Thread: any.
 */
final class LogQueue extends UnsynchronizedAppenderBase<ILoggingEvent> {

    private static final int MAX_BYTES = 4 << 20;

    private static final long REPORT_PERIOD_MS = 1_000;

    /** How long the end of the program waits for the output. */
    private static final long STOP_MS = 1_000;

    private static final String NAME = "log";

    private final OutputStream output;
    private final FloodFilter floods;
    private final Thread writer = Threads.named("roster-log").newThread(this::run);

    /** Guarded by its lock, like the next three fields. */
    private final Queue<byte[]> lines = new ArrayDeque<>();

    private int bytes;
    private long dropped;
    private boolean isStopping;

    /**
     * @param floods its reports are written once per second
     */
    LogQueue(OutputStream output, FloodFilter floods) {
        this.output = output;
        this.floods = floods;
    }

    @Override
    public void start() {
        super.start();
        writer.start();
    }

    @Override
    protected void append(ILoggingEvent event) {
        byte[] line = LogLine.of(event);
        synchronized (lines) {
            if (bytes + line.length > MAX_BYTES) {
                dropped++;
                return;
            }
            bytes += line.length;
            lines.add(line);
            lines.notifyAll();
        }
    }

    private void run() {
        long reportedAt = System.nanoTime();
        try {
            for (byte[] line = next(); line != null; line = next()) {
                write(line);
                if (System.nanoTime() - reportedAt >= TimeUnit.MILLISECONDS.toNanos(REPORT_PERIOD_MS)) {
                    reportedAt = System.nanoTime();
                    report();
                }
            }
            report();
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    /** Writes a line; drops it if this fails. A full disk may accept later lines. */
    private void write(byte[] line) {
        try {
            output.write(line);
        } catch (IOException failure) {
            synchronized (lines) {
                dropped++;
            }
        }
    }

    /** The next line; an empty one after {@link #REPORT_PERIOD_MS} without a line; null when the log has stopped. */
    private byte @Nullable [] next() throws InterruptedException {
        synchronized (lines) {
            if (lines.isEmpty() && !isStopping) {
                lines.wait(REPORT_PERIOD_MS);
            }
            byte[] line = lines.poll();
            if (line == null) {
                return isStopping ? null : new byte[0];
            }
            bytes -= line.length;
            return line;
        }
    }

    /** Writes how many lines are missing. */
    private void report() {
        long missing;
        synchronized (lines) {
            missing = dropped;
            dropped = 0;
        }
        if (missing > 0) {
            write(LogLine.of(Level.WARN, NAME, missing + " lines dropped: the output was too slow or failed"));
        }
        for (String flood : floods.report()) {
            write(LogLine.of(Level.WARN, NAME, flood));
        }
    }

    /** Writes the queued lines, unless the output does not accept them in time. */
    @Override
    public void stop() {
        super.stop();
        synchronized (lines) {
            isStopping = true;
            lines.notifyAll();
        }
        try {
            writer.join(STOP_MS);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }
}
