// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.StoredCommand;
import io.roster.server.core.model.Budget;
import io.roster.server.files.PrivateFiles;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import io.roster.server.text.SentenceException;
import io.roster.server.text.Template;
import java.nio.file.FileSystemException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commands of this run that have no answer yet. Each of them is applied once, or refused once. Thread: any. */
final class WaitingCommands {

    /** How long clients should wait before they send a refused command again. */
    static final long RETRY_MS = 1_000;

    static final String NOT_VISIBLE = "the change was written, but is not visible here yet";

    private static final Logger log = LoggerFactory.getLogger(WaitingCommands.class);

    /** Commands that wait for the disk. Ratis accepts 4,096 and refuses further ones without saying why. */
    static final int MAX_WAITING = 4_000;

    /** A command stays in memory even if its caller has left, and with that the budget of requests. */
    private static final long MAX_WAITING_BYTES = Math.max(
            CommandLog.MAX_COMMAND_BYTES,
            Math.min(48L << 20, Runtime.getRuntime().maxMemory() / 12));

    /** How long a change that was written may take to become visible on this server. */
    private static final long VISIBLE_TIMEOUT_MS = 5_000;

    /** An open log has shorter timeouts. This one also covers the wait for a log that is being opened. */
    private static final int DEADLINE_SECONDS = 40;

    private final long origin = ThreadLocalRandom.current().nextLong();
    private final ReopeningLog commands;
    private final ConcurrentMap<Long, CompletableFuture<Outcome<@Nullable Object>>> all = new ConcurrentHashMap<>();

    /** Commands without an answer of the log, and their size, by sender. */
    private final Budget pending;

    private final Budget pendingBytes;

    private final AtomicLong failures = new AtomicLong();

    /** Whether the last command has failed. It only keeps the server's log short. */
    private volatile boolean isFailing;

    /** The highest number of a waiting command at each of the last calls of {@link #onSecond}, which owns it. */
    private final Queue<Long> newestBySecond = new ArrayDeque<>();

    /** @param share what one sender can use of what the others leave */
    WaitingCommands(ReopeningLog commands, double share) {
        this.commands = commands;
        this.pending = new Budget("changes that wait for the disk", MAX_WAITING, share, "try again later");
        this.pendingBytes = bytesBudget(share);
    }

    /** A budget for commands that wait, in which a lone sender has room for the largest command. */
    static Budget bytesBudget(double share) {
        long maxBytes = Math.max(MAX_WAITING_BYTES, (long) (CommandLog.MAX_COMMAND_BYTES / share) + 1);
        return new Budget("bytes that wait for the disk", maxBytes, share, "try again later");
    }

    /** Identifies the commands of this run in the log. */
    long origin() {
        return origin;
    }

    /** Ends the commands that are past their deadline. Called once a second, by one thread. */
    void onSecond() {
        newestBySecond.add(all.keySet().stream().max(Long::compare).orElse(0L));
        if (newestBySecond.size() > DEADLINE_SECONDS) {
            long newestLate = newestBySecond.remove();
            all.keySet().stream()
                    .filter(number -> number <= newestLate)
                    .forEach(number -> onFailure(
                            number, new CommandLog.UnknownOutcomeException("the Raft log did not respond in time")));
        }
    }

    /** How many commands could not be written. */
    long failed() {
        return failures.get();
    }

    /**
     * Writes a command. It is refused at once if too many wait.
     *
     * @param sender is charged for it; empty if only the totals limit it
     * @param number identifies the command in this run
     * @return see {@link DurableStore#submit(StoredCommand.Builder)}
     */
    CompletableFuture<Outcome<@Nullable Object>> write(String sender, long number, byte[] command) {
        if (!admit(sender, command.length)) {
            return CompletableFuture.failedFuture(tooMany());
        }
        CompletableFuture<Outcome<@Nullable Object>> request = new CompletableFuture<>();
        all.put(number, request);
        CompletableFuture<?> unused = commands.append(command).whenComplete((applied, failure) -> {
            pending.count(sender, -1);
            pendingBytes.count(sender, -command.length);
            if (failure != null) {
                onFailure(number, Futures.cause(failure));
                return;
            }
            if (isFailing) {
                log.info("durable data can be written again");
                isFailing = false;
            }
            if (all.containsKey(number)) {
                // Another server has written it. This one receives it soon, unless the connection breaks.
                // Without an executor of its own, each of these tasks might get a new thread.
                CompletableFuture.delayedExecutor(VISIBLE_TIMEOUT_MS, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> refuse(number, RegistryException.unavailable(NOT_VISIBLE)));
            }
        });
        return request;
    }

    private synchronized boolean admit(String sender, int bytes) {
        if (!pending.fits(sender, 1) || !pendingBytes.fits(sender, bytes)) {
            return false;
        }
        pending.count(sender, 1);
        pendingBytes.count(sender, bytes);
        return true;
    }

    static RegistryException tooMany() {
        return RegistryException.exhausted(
                        "too many changes are waiting for the disk; try again in " + RETRY_MS + " ms")
                .retryAfter(RETRY_MS);
    }

    private void onFailure(long number, Throwable failure) {
        if (failure instanceof CommandLog.NotUpdatedException) {
            refuse(number, RegistryException.precondition(String.valueOf(failure.getMessage())));
            return;
        }
        Sentence reason = failure instanceof FileSystemException file
                ? Sentence.of(PrivateFiles.problem(file))
                : SentenceException.messageOf(failure);
        if (!isFailing) {
            log.error("durable data cannot be written: {}", reason);
        }
        isFailing = true;
        failures.incrementAndGet();
        Template message = failure instanceof CommandLog.UnknownOutcomeException
                ? ErrorText.WRITE_UNCERTAIN
                : ErrorText.WRITE_FAILED;
        refuse(number, RegistryException.unavailable(message.of(reason)).retryAfter(RETRY_MS));
    }

    /**
     * The log has applied a command. If a request of this run waits for it, only the outcome can end that from now on.
     *
     * @return completes when the request has its outcome
     */
    CompletableFuture<?> answer(StoredCommand applied, CompletableFuture<Outcome<@Nullable Object>> outcome) {
        CompletableFuture<Outcome<@Nullable Object>> request =
                applied.getOrigin() == origin ? all.remove(applied.getNumber()) : null;
        if (request == null) {
            return outcome;
        }
        return outcome.thenAccept(result -> {
            RegistryException refusal = result.refusal();
            var unused = refusal == null ? request.complete(result) : request.completeExceptionally(refusal);
        });
    }

    /** Refuses all commands with UNAVAILABLE. */
    void refuseAll(String reason) {
        for (Long number : Set.copyOf(all.keySet())) {
            refuse(number, RegistryException.unavailable(reason));
        }
    }

    private void refuse(long number, RegistryException refusal) {
        CompletableFuture<?> request = all.remove(number);
        if (request != null) {
            request.completeExceptionally(refusal);
        }
    }
}
