// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.ceiling;

import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The subscriptions whose connections belong to one event loop, and the changes that arrive on it. Confined to that
 * loop.
 */
final class CeilingLoop {

    private final EventExecutor executor;
    private final List<CeilingLoop> all;
    private final Replication replication;
    private final Map<ByteBuffer, List<CeilingSubscriber.Subscription>> subscriptions = new HashMap<>();

    /** The number of changes of each service in this batch. */
    private Map<ByteBuffer, Integer> changes = new LinkedHashMap<>();

    /**
     * @param all all loops of the server
     */
    CeilingLoop(EventExecutor executor, List<CeilingLoop> all, Replication replication) {
        this.executor = executor;
        this.all = all;
        this.replication = replication;
    }

    Replication replication() {
        return replication;
    }

    boolean inLoop() {
        return executor.inEventLoop();
    }

    /** Runs a task on this loop: at once if the caller is on the loop, else later. Any thread. */
    void run(Runnable task) {
        if (executor.inEventLoop()) {
            task.run();
        } else {
            executor.execute(task);
        }
    }

    void subscribe(ByteBuffer service, CeilingSubscriber subscriber) {
        subscriber.services().add(service);
        subscriptions.computeIfAbsent(service, name -> new ArrayList<>()).add(subscriber.new Subscription());
    }

    void unsubscribe(CeilingSubscriber subscriber) {
        for (ByteBuffer service : subscriber.services()) {
            subscriptions.computeIfPresent(service, (name, all) -> {
                all.removeIf(subscription -> subscription.belongsTo(subscriber));
                return all.isEmpty() ? null : all;
            });
        }
    }

    /**
     * A service has changed. Its subscribers get a push when all requests that have arrived are handled, so that changes
     * of the same service are merged, as in a real server.
     */
    void change(ByteBuffer service) {
        if (changes.isEmpty()) {
            executor.execute(this::endBatch);
        }
        changes.merge(service, 1, Integer::sum);
    }

    private void endBatch() {
        Map<ByteBuffer, Integer> batch = changes;
        changes = new LinkedHashMap<>();
        all.forEach(loop -> loop.run(() -> batch.forEach(loop::push)));
    }

    private void push(ByteBuffer service, int count) {
        List<CeilingSubscriber.Subscription> subscribed = subscriptions.getOrDefault(service, List.of());
        for (int i = 0; i < subscribed.size(); i++) {
            subscribed.get(i).push(count);
        }
    }
}
