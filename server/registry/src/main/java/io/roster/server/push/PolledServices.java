// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The services that Nacos 1.x clients have polled lately, here or at another member. Members report theirs, because a
 * load balancer may send all polls of a client to one of them. Thread: any; its lock guards its state.
 */
public final class PolledServices {

    /** After failures or empty lists, a client waits up to this long for its next poll ({@code HostReactor}, Nacos 1.4). */
    public static final long BACKOFF_MS = 60_000;

    private static final long DEFAULT_INTERVAL_MS = 10_000;

    private final Registry registry;

    /** The time of the last poll by the service's digest, the oldest first. At most {@link ServiceDigests#MAX}. */
    private final Map<Integer, Long> polls = new LinkedHashMap<>();

    /** The last report of each run of a member, by its epoch. It outlasts the run. */
    private final Map<Long, Report> reports = new HashMap<>();

    private long intervalMs = DEFAULT_INTERVAL_MS;

    /** When a poll last found no room. */
    private long overflowMs = Long.MIN_VALUE;

    private record Report(ServiceDigests services, long atMs) {}

    public PolledServices(Registry registry) {
        this.registry = registry;
    }

    /** A client has polled, and was told to poll again after an interval. It counts for the inherited services too. */
    public synchronized void onPoll(ServiceName service, long nextPollMs) {
        forgetOld();
        intervalMs = nextPollMs;
        long nowMs = registry.nowMs();
        for (String namespace : registry.inheritance().lineage().withAncestors(service.namespace())) {
            ServiceName source = service.in(namespace);
            int digest = ServiceDigests.digest(source);
            polls.remove(digest);
            if (polls.size() < ServiceDigests.MAX) {
                polls.put(digest, nowMs);
            } else {
                overflowMs = nowMs;
            }
            if (registry.snapshot(source).origin() == null) {
                return;
            }
        }
    }

    /** Another member has reported its {@link #own} services. */
    public synchronized void onReport(long epoch, ServiceDigests services) {
        forgetOld();
        reports.put(epoch, new Report(services, registry.nowMs()));
    }

    /** The services that were polled at this server. */
    public synchronized ServiceDigests own() {
        forgetOld();
        return isRecent(overflowMs) ? ServiceDigests.ALL : ServiceDigests.of(polls.keySet());
    }

    /** The services that were polled at any member. */
    synchronized ServiceDigests inCluster() {
        ServiceDigests own = own();
        return reports.values().stream().map(Report::services).reduce(own, ServiceDigests::union);
    }

    /** Whether a service was polled at any member. */
    synchronized boolean contains(ServiceName service) {
        forgetOld();
        return isRecent(overflowMs)
                || polls.containsKey(ServiceDigests.digest(service))
                || reports.values().stream()
                        .anyMatch(report -> report.services().contains(service));
    }

    /** The time between two polls of a client that does not back off. */
    synchronized long intervalMs() {
        return intervalMs;
    }

    private void forgetOld() {
        Iterator<Long> oldest = polls.values().iterator();
        while (oldest.hasNext() && !isRecent(oldest.next())) {
            oldest.remove();
        }
        reports.values().removeIf(report -> !isRecent(report.atMs()));
    }

    private boolean isRecent(long timeMs) {
        return timeMs > registry.nowMs() - BACKOFF_MS - intervalMs;
    }
}
