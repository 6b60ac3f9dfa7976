// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * The log of the program. All loggers, also those of java.util.logging, write to one bounded queue, and a separate
 * thread writes it to standard error. So no event loop waits for a slow disk, a terminal or an unread pipe.
 */
public final class Logging {

    /**
     * Loggers of gRPC that write a line for each broken call or connection. The client gets the error anyway. Errors of
     * the server have the level ERROR.
     */
    private static final List<String> VERBOSE = List.of(
            "io.grpc.netty.shaded.io.grpc.netty.NettyServerStream",
            "io.grpc.netty.shaded.io.grpc.netty.NettyServerTransport");

    private static final ThreadLocal<@Nullable AtomicBoolean> MUTED = new InheritableThreadLocal<>();

    private Logging() {}

    /**
     * Refuses the lines of libraries below INFO, whatever level is set: they contain headers and messages, and so passwords and
     * tokens. Also drops the lines of muted threads, except those of the JDK's and gRPC's shared pools.
     */
    private static final class SourceFilter extends TurboFilter {

        @Override
        public FilterReply decide(
                @Nullable Marker marker,
                Logger logger,
                Level level,
                @Nullable String format,
                Object @Nullable [] values,
                @Nullable Throwable failure) {
            AtomicBoolean isMuted = MUTED.get();
            if (isMuted != null
                    && isMuted.get()
                    && Thread.currentThread().getName().startsWith("roster-")) {
                return FilterReply.DENY;
            }
            return level.isGreaterOrEqual(Level.INFO) || LogLine.isOwn(logger.getName())
                    ? FilterReply.NEUTRAL
                    : FilterReply.DENY;
        }
    }

    public static void start(Level level) {
        // Not System.err: its lock would block other threads while the pipe is full.
        start(level, new FileOutputStream(FileDescriptor.err));
    }

    /** Mutes this thread and those that it starts, until the returned task runs. */
    public static Runnable mute() {
        AtomicBoolean isMuted = new AtomicBoolean(true);
        MUTED.set(isMuted);
        return () -> isMuted.set(false);
    }

    /** For a client command. A program that runs it in its own process, with the log turned off, keeps its settings. */
    public static void startForCommand() {
        if (LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).isErrorEnabled()) {
            start(Level.ERROR, System.err);
        }
    }

    /** For a server within another program, whose java.util.logging stays as it is. */
    public static void startEmbedded() {
        configure(Level.WARN, System.err);
    }

    /**
     * Replaces the configuration of all loggers.
     *
     * @param output where the lines are written, in UTF-8
     */
    public static void start(Level level, OutputStream output) {
        configure(level, output);
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    private static void configure(Level level, OutputStream output) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        FloodFilter floods = new FloodFilter(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        floods.setContext(context);
        floods.start();
        context.addTurboFilter(new SourceFilter());
        context.addTurboFilter(floods);
        LogQueue queue = new LogQueue(output, floods);
        queue.setContext(context);
        queue.start();
        // Ratis logs each step of an election, and problems that the server handles.
        context.getLogger("org.apache.ratis").setLevel(Level.ERROR);
        VERBOSE.forEach(logger -> context.getLogger(logger).setLevel(Level.ERROR));
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(level);
        root.addAppender(queue);
    }

    /** Writes the queued lines and stops the log. */
    public static void stop() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
    }
}
