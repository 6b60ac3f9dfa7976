// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes Spring Cloud's event for changed services, on which a gateway rebuilds its routes. It has a thread of its
 * own, because listeners may block; that thread owns the count.
 */
final class HeartbeatEvents implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(HeartbeatEvents.class);

    /** The changes within this time share one event. */
    private static final long INTERVAL_MS = 250;

    private final ServiceNames names;
    private final ApplicationEventPublisher publisher;
    private volatile @Nullable ScheduledExecutorService timer;
    private long publishedChanges;

    HeartbeatEvents(ServiceNames names, ApplicationEventPublisher publisher) {
        this.names = names;
        this.publisher = publisher;
    }

    @Override
    public void start() {
        ScheduledExecutorService started = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "roster-discovery-events");
            thread.setDaemon(true);
            return thread;
        });
        var unused = started.scheduleWithFixedDelay(this::check, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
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

    private void check() {
        names.poll();
        long changes = names.changes();
        if (changes != publishedChanges) {
            publishedChanges = changes;
            try {
                publisher.publishEvent(new HeartbeatEvent(this, changes));
            } catch (RuntimeException failure) {
                log.warn(
                        "an event listener failed to handle the HeartbeatEvent for a changed list of services",
                        failure);
            }
        }
    }
}
