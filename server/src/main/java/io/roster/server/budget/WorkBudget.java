// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.budget;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The memory and the processor time that one {@link Work} may use. Small works run side by side. A work that grows
 * beyond that waits until it is the only large one, so whether it fits never depends on other requests. Thread: any.
 */
public final class WorkBudget {

    /** All servers of a process share its heap. With more than 512 MiB, collections would pause other requests. */
    static final WorkBudget OF_PROCESS =
            new WorkBudget(Math.min(Runtime.getRuntime().maxMemory() / 4, 512 << 20), TimeUnit.SECONDS.toMillis(15));

    /** About as many threads run works, so all small ones together need no more than a large one. */
    private static final int SMALL_WORKS = 16;

    private final long maxBytes;
    private final long maxCpuMs;
    private final Semaphore turn = new Semaphore(1, true);

    public WorkBudget(long maxBytes, long maxCpuMs) {
        this.maxBytes = maxBytes;
        this.maxCpuMs = maxCpuMs;
    }

    /**
     * Runs a task as a new work.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if the task exceeds this budget
     */
    public <T> T run(Supplier<T> task) {
        try {
            return new Work(this).begin(task);
        } catch (TooCostlyException exceeded) {
            throw RegistryException.exhausted(ErrorText.TOO_COSTLY.of(exceeded.cause()));
        }
    }

    long maxBytes() {
        return maxBytes;
    }

    long maxCpuMs() {
        return maxCpuMs;
    }

    boolean isLarge(long bytes) {
        return bytes > maxBytes / SMALL_WORKS;
    }

    /** The wait ends because the works that are ahead have a limit of time. */
    void awaitTurn() {
        turn.acquireUninterruptibly();
    }

    void endTurn() {
        turn.release();
    }
}
