// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Ends the process when it runs out of memory, like the JVM's {@code -XX:+ExitOnOutOfMemoryError}. A thread that runs
 * out of memory loses its work, and a server without one of its event loops would not serve but hold its ports. gRPC
 * and Netty catch all errors and log them, so this filter examines each logged error, and all errors that end a
 * thread. Thread: any.
 */
public final class OutOfMemoryExit extends TurboFilter implements Thread.UncaughtExceptionHandler {

    /** The exit code that the JVM uses for the same purpose. */
    static final int EXIT_CODE = 3;

    private static final int MAX_CAUSES = 20;

    private static final long MAX_WRITE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final org.slf4j.Logger log = LoggerFactory.getLogger(OutOfMemoryExit.class);

    private final Runnable exit;

    /**
     * @param exit called when an error was caused by a lack of memory; must not allocate memory
     */
    public OutOfMemoryExit(Runnable exit) {
        this.exit = exit;
    }

    /** Watches all threads and loggers of the process. Call it after {@code Logging.start}. */
    public static void install() {
        OutOfMemoryExit watching = new OutOfMemoryExit(new Halt());
        Thread.setDefaultUncaughtExceptionHandler(watching);
        watching.watch((LoggerContext) LoggerFactory.getILoggerFactory());
    }

    public void watch(LoggerContext context) {
        setContext(context);
        start();
        // First, because the other filters may suppress the line.
        context.getTurboFilterList().add(0, this);
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        check(failure);
        if (thread.isDaemon()) {
            log.error("thread {} was stopped by an uncaught exception", thread.getName(), failure);
        } else {
            // The main thread: the process may end before the log is written.
            failure.printStackTrace();
        }
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] values,
            @Nullable Throwable failure) {
        if (failure != null) {
            check(failure);
        } else if (values != null && values.length > 0 && values[values.length - 1] instanceof Throwable last) {
            check(last);
        }
        return FilterReply.NEUTRAL;
    }

    private void check(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof OutOfMemoryError) {
                if (!isAboutBuffers(cause)) {
                    exit.run();
                }
                return;
            }
            cause = cause.getCause();
        }
    }

    /**
     * Whether only the memory for the buffers of connections is used up, which is no part of the heap. Netty closes the
     * connection that has asked for a buffer, and the others go on. The JDK and Netty each have their own words for it.
     */
    private static boolean isAboutBuffers(Throwable failure) {
        String message = failure.getMessage();
        return message != null && (message.contains("direct buffer memory") || message.contains("of direct memory"));
    }

    /** Writes a line to standard error and ends the process at once. Everything it needs exists before. */
    private static final class Halt implements Runnable {

        private final byte[] line =
                "roster-server: out of memory, so the server exits. Give it a larger heap with -Xmx.\n"
                        .getBytes(StandardCharsets.US_ASCII);
        private final FileOutputStream error = new FileOutputStream(FileDescriptor.err);
        private final Runtime runtime = Runtime.getRuntime();
        private final Thread timeout = new Thread(this::haltLater, "roster-halt");
        private volatile boolean isHalting;

        Halt() {
            timeout.setDaemon(true);
            timeout.start();
        }

        @Override
        public void run() {
            isHalting = true;
            LockSupport.unpark(timeout);
            try {
                error.write(line);
            } catch (IOException closed) {
                // The exit code still names the reason.
            } finally {
                runtime.halt(EXIT_CODE);
            }
        }

        /** Ends the process if standard error is a full pipe, on which the write waits. */
        private void haltLater() {
            while (!isHalting) {
                LockSupport.park(this);
            }
            LockSupport.parkNanos(MAX_WRITE_NANOS);
            runtime.halt(EXIT_CODE);
        }
    }
}
