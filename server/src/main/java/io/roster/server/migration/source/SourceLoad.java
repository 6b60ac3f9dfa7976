// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.source;

import com.google.common.collect.EvictingQueue;
import com.google.common.util.concurrent.RateLimiter;
import io.roster.proto.v1.MoveLoad;
import io.roster.server.core.model.MigrationMarks;
import java.util.Queue;
import java.util.concurrent.atomic.LongAdder;

/** Limits and counts what one server asks of a source. Thread: any. */
public final class SourceLoad {
    /** The name of the migration among the clients of either side. */
    public static final String APP = MigrationMarks.APP;

    private static final int REQUESTS_PER_SECOND = 500;
    private static final int WINDOW_S = 10;

    private final RateLimiter rate = RateLimiter.create(REQUESTS_PER_SECOND);
    private final LongAdder requests = new LongAdder();
    private final LongAdder pushes = new LongAdder();

    /** The number of requests at each of the last seconds. Guarded by this object's lock. */
    private final Queue<Long> earlier = EvictingQueue.create(WINDOW_S);

    /** Waits until another request may be sent. */
    public void beforeRequest() {
        var unused = rate.acquire();
        requests.increment();
    }

    public void onPush() {
        pushes.increment();
    }

    public synchronized void onSecond() {
        earlier.add(requests.sum());
    }

    public synchronized MoveLoad.Builder numbers() {
        long all = requests.sum();
        return MoveLoad.newBuilder()
                .setRequests(all)
                .setPushes(pushes.sum())
                .setRequestsPerSecond(earlier.isEmpty() ? 0 : (int) (all - earlier.element()) / earlier.size());
    }
}
