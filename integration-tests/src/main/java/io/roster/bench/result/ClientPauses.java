// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.result;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import javax.management.ListenerNotFoundException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;
import org.jspecify.annotations.Nullable;

/** Records the GC pauses of the load generator, which count in every latency that it measures. Thread: any. */
final class ClientPauses implements NotificationListener, AutoCloseable {
    /** ZGC and Shenandoah report their concurrent work as cycles. */
    private final List<NotificationEmitter> collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(each -> !each.getName().endsWith("Cycles"))
            .map(NotificationEmitter.class::cast)
            .toList();

    private final LongSummaryStatistics pausesMs = new LongSummaryStatistics();
    private final long startedNs = System.nanoTime();

    ClientPauses() {
        collectors.forEach(each -> each.addNotificationListener(this, null, null));
    }

    @Override
    public synchronized void handleNotification(Notification notification, @Nullable Object handback) {
        pausesMs.accept(GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData())
                .getGcInfo()
                .getDuration());
    }

    /** The figures of the pauses until now. */
    synchronized Map<Figure, Double> figures() {
        double elapsedMs = (System.nanoTime() - startedNs) / 1e6;
        return Map.of(Figure.CLIENT_COLLECTION, 100 * pausesMs.getSum() / elapsedMs, Figure.CLIENT_PAUSE, (double)
                Math.max(0, pausesMs.getMax()));
    }

    @Override
    public void close() {
        try {
            for (NotificationEmitter each : collectors) {
                each.removeNotificationListener(this);
            }
        } catch (ListenerNotFoundException closed) {
            throw new IllegalStateException(closed);
        }
    }
}
