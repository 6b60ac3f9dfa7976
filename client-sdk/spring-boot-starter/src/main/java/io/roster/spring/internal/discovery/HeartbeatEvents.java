// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes Spring Cloud's event for changed services and instances, on which libraries repeat their lookups. It has a
 * thread of its own, because listeners may block; that thread owns the state of the last event.
 */
public final class HeartbeatEvents implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(HeartbeatEvents.class);

    /** The changes within this time share one event. */
    private static final long INTERVAL_MS = 250;

    /**
     * A gateway rebuilds all its routes at each event, which takes about 1 ms of CPU time for each route. Its load balancer
     * needs no event, so changes that add or remove no service share one for this long.
     */
    private static final Duration GATEWAY_INTERVAL = Duration.ofSeconds(10);

    private final ServiceNames names;
    private final ServiceLists lists;
    private final ApplicationEventPublisher publisher;
    private final long instanceIntervalNs;
    private volatile @Nullable ScheduledExecutorService timer;
    private long publishedServiceChanges;
    private long publishedChanges;
    private long instancesDueAtNs = System.nanoTime();

    public HeartbeatEvents(ServiceNames names, ServiceLists lists, ApplicationContext context) {
        this.names = names;
        this.lists = lists;
        this.publisher = context;
        this.instanceIntervalNs = context.containsBean("routeRefreshListener") ? GATEWAY_INTERVAL.toNanos() : 0;
    }

    @Override
    public void start() {
        ScheduledExecutorService started = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "roster-discovery-events");
            thread.setDaemon(true);
            return thread;
        });
        var unused = started.scheduleWithFixedDelay(
                () -> check(System.nanoTime()), INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
        timer = started;
    }

    @Override
    public void stop() {
        ScheduledExecutorService running = timer;
        timer = null;
        if (running != null) {
            running.shutdown();
        }
    }

    @Override
    public boolean isRunning() {
        return timer != null;
    }

    void check(long nowNs) {
        names.poll();
        long serviceChanges = names.changes();
        long changes = serviceChanges + lists.instanceChanges();
        if (serviceChanges != publishedServiceChanges
                || (changes != publishedChanges && nowNs - instancesDueAtNs >= 0)) {
            instancesDueAtNs = nowNs + instanceIntervalNs;
            publishedServiceChanges = serviceChanges;
            publishedChanges = changes;
            try {
                publisher.publishEvent(new HeartbeatEvent(this, changes));
            } catch (RuntimeException failure) {
                log.warn("an event listener failed to handle the HeartbeatEvent for changed services", failure);
            }
        }
    }
}
