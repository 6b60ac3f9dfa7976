// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Changes durable data and knows what must be there: the last acknowledged value of each entry. Each change has a new
 * number as its value. Used by one thread at a time.
 */
final class DurableWriter {

    private final String name;
    private final Random random;
    private final long pauseMs;

    /** By entry; an entry that was removed last has no value. */
    private final Map<Integer, Integer> acknowledged = new HashMap<>();

    /** The entry whose last change was not acknowledged, and the value of that change; 0 if there is none. */
    private int openEntry;

    private int openValue;
    private int changes;
    private final AtomicInteger acknowledgements = new AtomicInteger();

    DurableWriter(String name, Random random) {
        this(name, random, 0);
    }

    /**
     * @param pauseMs the time between two changes
     */
    DurableWriter(String name, Random random, long pauseMs) {
        this.name = name;
        this.random = random;
        this.pauseMs = pauseMs;
    }

    /** How many changes it has sent. */
    int changes() {
        return changes;
    }

    /** How many of them were acknowledged. Thread: any. */
    int acknowledgements() {
        return acknowledgements.get();
    }

    /** Makes one change after the other until one is not acknowledged. */
    void run(Channel server) {
        DurableCalls calls = new DurableCalls(server, name);
        do {
            int entry = 1 + random.nextInt(DurableCalls.ENTRIES);
            boolean removes = acknowledged.containsKey(entry) && random.nextInt(3) == 0;
            changes++;
            openEntry = entry;
            openValue = removes ? 0 : changes;
            try {
                if (removes) {
                    calls.remove(entry);
                } else {
                    calls.put(entry, changes);
                }
            } catch (StatusRuntimeException notAcknowledged) {
                return;
            }
            keep(entry, openValue);
            acknowledgements.incrementAndGet();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
        } while (!Thread.currentThread().isInterrupted());
    }

    private void keep(int entry, int value) {
        if (value == 0) {
            acknowledged.remove(entry);
        } else {
            acknowledged.put(entry, value);
        }
        openEntry = 0;
    }

    /** Compares what a server has with what must be there. A change without an acknowledgement may have taken effect. */
    void check(Channel server) {
        Map<Integer, Integer> present = new DurableCalls(server, name).all();
        if (openEntry != 0 && present.getOrDefault(openEntry, 0) == openValue) {
            keep(openEntry, openValue);
        }
        assertThat(present)
                .as("%s after the change %d of entry %d without an answer", name, openValue, openEntry)
                .isEqualTo(acknowledged);
        openEntry = 0;
    }
}
