// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.OutputFile;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The file of {@code config get --to}, with the command of {@code --exec}. The file keeps only what the command has
 * accepted, since its application may restart at any time. One thread delivers, and holds this object's lock meanwhile;
 * any other may {@link #stop} it.
 */
final class ReloadedFile {

    /** From SIGTERM to SIGKILL. Docker kills this process after 10 s. */
    private static final long GRACE_MS = 3_000;

    /** A shell adds the number of the signal that has ended its command. */
    private static final int EXIT_BY_SIGNAL = 128;

    private static final long SIGNAL_DELAY_MS = 1_000;

    private final OutputFile file;
    private final String command;
    private final boolean isRetried;
    private final Consumer<String> warnings;
    private final CountDownLatch stopping = new CountDownLatch(1);

    /** Makes sure that no command starts unseen by {@link #stop}, and guards {@link #running}. */
    private final Object starts = new Object();

    private @Nullable Process running;

    /** Whether the file was created for content that the command has not accepted. */
    private boolean hasNoAcceptedContent;

    /** What the file has after a delivery. */
    enum Content {
        NEW,
        PREVIOUS,
        NONE
    }

    record Outcome(int exitCode, Content content) {}

    /** @param isRetried whether a content that the command has rejected is delivered again */
    ReloadedFile(OutputFile file, String command, boolean isRetried, Consumer<String> warnings) {
        this.file = file;
        this.command = command;
        this.isRetried = isRetried;
        this.warnings = warnings;
    }

    /**
     * Writes the file and runs the command. If that fails, the previous content is put back, or a new file is deleted.
     * A new file stays for a retry: the command may fail only because its application needs the file to start.
     *
     * @throws CommandException if it is stopped meanwhile
     */
    synchronized Outcome deliver(byte[] content) throws IOException {
        checkNotStopping();
        byte[] previous = hasNoAcceptedContent ? null : file.presentContent();
        file.replace(content, warnings);
        int exitCode = -1;
        Content left = Content.NEW;
        try {
            exitCode = run();
        } finally {
            hasNoAcceptedContent = exitCode != 0 && previous == null;
            if (exitCode != 0) {
                left = undo(previous, content);
            }
        }
        return new Outcome(exitCode, left);
    }

    /** Runs the command for the file as it is, and returns its exit code. */
    synchronized int reload() throws IOException {
        hasNoAcceptedContent = false;
        return run();
    }

    /** Ends a running command with its children, and waits until the file is put back. Nothing is delivered afterwards. */
    void stop() {
        Process process;
        synchronized (starts) {
            stopping.countDown();
            process = running;
        }
        if (process != null && process.isAlive()) {
            end(process);
        }
        awaitDelivery();
    }

    private synchronized void awaitDelivery() {
        // It has ended once its lock is free.
    }

    private Content undo(byte @Nullable [] previous, byte[] rejected) throws IOException {
        if (previous != null) {
            file.replace(previous, warnings);
            return Arrays.equals(previous, rejected) ? Content.NEW : Content.PREVIOUS;
        }
        if (isRetried) {
            return Content.NEW;
        }
        file.delete();
        return Content.NONE;
    }

    private int run() throws IOException {
        Process process = start();
        process.getOutputStream().close();
        int exitCode = process.onExit().join().exitValue();
        if (exitCode > EXIT_BY_SIGNAL) {
            // Ctrl-C and systemd signal all processes at once, and the command may end first.
            var unused = Uninterruptibles.awaitUninterruptibly(stopping, SIGNAL_DELAY_MS, TimeUnit.MILLISECONDS);
        }
        if (exitCode != 0) {
            checkNotStopping();
        }
        return exitCode;
    }

    /** Nothing from the server becomes part of the command. */
    private Process start() throws IOException {
        ProcessBuilder shell = System.getProperty("os.name", "").startsWith("Windows")
                ? new ProcessBuilder("cmd", "/c", command)
                : new ProcessBuilder("sh", "-c", command);
        shell.redirectOutput(ProcessBuilder.Redirect.INHERIT).redirectError(ProcessBuilder.Redirect.INHERIT);
        synchronized (starts) {
            checkNotStopping();
            running = shell.start();
            return running;
        }
    }

    /** An interrupted command says nothing about the version, and must not roll a rollout back. */
    private void checkNotStopping() {
        if (stopping.getCount() == 0) {
            throw new CommandException("stopped before the command of --exec had accepted " + file);
        }
    }

    private static void end(Process process) {
        // The shell comes first, or it would start its next command.
        List<ProcessHandle> all = withChildren(process.toHandle()).toList();
        all.forEach(ProcessHandle::destroy);
        CompletableFuture.allOf(all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, GRACE_MS, TimeUnit.MILLISECONDS)
                .join();
        all.stream()
                .filter(ProcessHandle::isAlive)
                .flatMap(ReloadedFile::withChildren)
                .toList()
                .forEach(ProcessHandle::destroyForcibly);
    }

    private static Stream<ProcessHandle> withChildren(ProcessHandle process) {
        return Stream.concat(Stream.of(process), process.descendants());
    }
}
