// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Asks each server for its list all the time, also one that is cut off, paused or starting. Each list must have all living instances. */
final class ListReaders implements AutoCloseable {

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(ClusterUnderTest.SIZE);
    private final AtomicLong lists = new AtomicLong();

    void start(List<MemberCalls> servers, ExpectedInstances expected) {
        for (MemberCalls server : servers) {
            String problem = "server " + servers.indexOf(server) + " does not list living instances";
            var unused = threads.scheduleWithFixedDelay(
                    () -> expected.report(problem, missing(server, expected)), 0, 100, TimeUnit.MILLISECONDS);
        }
    }

    private Set<String> missing(MemberCalls server, ExpectedInstances expected) {
        try {
            Set<String> missing = new TreeSet<>(expected.living());
            missing.removeAll(server.addresses(ClusterUnderTest.SERVICE));
            lists.incrementAndGet();
            return missing;
        } catch (StatusRuntimeException down) {
            return Set.of();
        }
    }

    /** How many lists were checked. */
    long lists() {
        return lists.get();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
