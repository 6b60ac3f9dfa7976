// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.budget;

import com.sun.management.ThreadMXBean;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What one thread does to parse or expand the bytes of one request. The JVM counts what the thread allocates and how
 * long it computes, and {@link #check} ends the work when either exceeds its {@link WorkBudget}.
 *
 * <p>A {@link #run} within another one is a step of the same work. Its time adds to that of the work, but its memory
 * counts only until it returns. So a streaming parser that takes a step for each part can read any length. Whatever
 * outlives a step needs a fixed limit of its own, or is counted with {@link #keep}.
 *
 * <p>Thread: any but an event loop, because a large work waits for its turn.
 */
public final class Work {

    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    private static final ThreadLocal<@Nullable Work> CURRENT = new ThreadLocal<>();

    /** What one server has accepted must stay readable on a slower or smaller one. */
    private static final int STORED_BUDGETS = 2;

    private final WorkBudget budget;
    private final long startCpuNanos = THREADS.getCurrentThreadCpuTime();

    /** What the thread had allocated before the work, and in steps that have ended. */
    private long releasedBytes = allocatedBytes();

    /** The processor time is slow to read, and cannot run out before this time of the monotonic clock. */
    private long nextTimeCheckNanos = System.nanoTime();

    private int budgets = 1;
    private boolean hasTurn;

    Work(WorkBudget budget) {
        this.budget = budget;
    }

    /**
     * Runs a task as a step of this thread's work, or as a new work.
     *
     * @throws io.roster.server.outcome.RegistryException RESOURCE_EXHAUSTED if a new work exceeds the budget
     */
    public static <T> T run(Supplier<T> task) {
        Work work = CURRENT.get();
        return work == null ? WorkBudget.OF_PROCESS.run(task) : work.step(task);
    }

    /** The same for a task without a result. */
    public static void execute(Runnable task) {
        Work work = CURRENT.get();
        if (work == null) {
            run(() -> {
                task.run();
                return task;
            });
            return;
        }
        // No lambda here: it would be allocated outside the step.
        long heldBefore = work.heldBytes();
        try {
            task.run();
        } finally {
            work.release(heldBefore);
        }
    }

    /** The same with twice the budget, for contents that are stored already. */
    public static <T> T runOnStored(Supplier<T> task) {
        return run(() -> {
            Work work = current();
            int before = work.budgets;
            work.budgets = STORED_BUDGETS;
            try {
                return task.get();
            } finally {
                work.budgets = before;
                work.nextTimeCheckNanos = System.nanoTime();
            }
        });
    }

    /** Like {@link #run}, but if the budget is exceeded, the result is made of the cause. */
    public static <T> T runOr(Supplier<T> task, Function<Sentence, T> ifTooCostly) {
        return run(() -> {
            try {
                return task.get();
            } catch (TooCostlyException exceeded) {
                return ifTooCostly.apply(exceeded.cause());
            }
        });
    }

    /** Code that catches every failure of a parser calls this first, so that the budget still ends the work. */
    public static void rethrowIfTooCostly(RuntimeException failure) {
        if (failure instanceof TooCostlyException) {
            throw failure;
        }
    }

    /** Ends this thread's work if it has exceeded the budget. It takes some nanoseconds. */
    public static void check() {
        checkRoomFor(0);
    }

    /** The same before an allocation whose size is known. */
    public static void checkRoomFor(long bytes) {
        Work work = current();
        work.checkMemory(bytes);
        work.checkTime();
    }

    /** Decodes UTF-8 if there is room for it. */
    public static String decode(byte[] utf8) {
        // The JDK tries one byte for each character, then takes two, and copies those that it has used.
        checkRoomFor((isAscii(utf8) ? 1L : 5L) * utf8.length);
        String text = current().step(() -> new String(utf8, StandardCharsets.UTF_8));
        keep(text);
        return text;
    }

    /** Counts the result of a step that has ended, until the present step ends. */
    public static void keep(long bytes) {
        current().releasedBytes -= bytes;
    }

    /** The same for a string, which the JDK stores with one byte for each character if it can. */
    public static void keep(String text) {
        int bytesOfChar = 1;
        for (int i = 0; i < text.length() && bytesOfChar == 1; i++) {
            bytesOfChar = text.charAt(i) > 0xFF ? 2 : 1;
        }
        keep((long) bytesOfChar * text.length());
    }

    <T> T begin(Supplier<T> task) {
        CURRENT.set(this);
        try {
            return task.get();
        } finally {
            CURRENT.remove();
            if (hasTurn) {
                budget.endTurn();
            }
        }
    }

    private <T> T step(Supplier<T> task) {
        long heldBefore = heldBytes();
        try {
            return task.get();
        } finally {
            release(heldBefore);
        }
    }

    private void release(long heldBefore) {
        releasedBytes = allocatedBytes() - heldBefore;
    }

    private void checkMemory(long moreBytes) {
        long bytes = heldBytes() + moreBytes;
        long maxBytes = budget.maxBytes() * budgets;
        if (bytes > maxBytes) {
            throw new TooCostlyException(ErrorText.NEEDS_MORE_MEMORY.of(maxBytes >> 20));
        }
        if (!hasTurn && budget.isLarge(bytes)) {
            budget.awaitTurn();
            hasTurn = true;
        }
    }

    private void checkTime() {
        long nowNanos = System.nanoTime();
        if (nowNanos - nextTimeCheckNanos >= 0) {
            long maxMs = budget.maxCpuMs() * budgets;
            long leftNanos = TimeUnit.MILLISECONDS.toNanos(maxMs) - (THREADS.getCurrentThreadCpuTime() - startCpuNanos);
            if (leftNanos < 0) {
                throw new TooCostlyException(ErrorText.NEEDS_MORE_TIME.of(TimeUnit.MILLISECONDS.toSeconds(maxMs)));
            }
            nextTimeCheckNanos = nowNanos + leftNanos;
        }
    }

    private long heldBytes() {
        return allocatedBytes() - releasedBytes;
    }

    private static long allocatedBytes() {
        return THREADS.getCurrentThreadAllocatedBytes();
    }

    private static Work current() {
        Work work = CURRENT.get();
        if (work == null) {
            throw new IllegalStateException("a client's bytes are parsed outside Work.run");
        }
        return work;
    }

    private static boolean isAscii(byte[] bytes) {
        for (byte each : bytes) {
            if (each < 0) {
                return false;
            }
        }
        return true;
    }
}
