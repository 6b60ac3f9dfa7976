// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.TableSize;
import io.roster.server.core.model.View;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The instances that were removed during the startup grace. An incomplete list names them, because a consumer that returns
 * could not tell them from those whose clients are only late. Some may have registered again since.
 *
 * <p>Thread: any. The lock guards the writes.
 */
public final class RemovedInstances {

    /** Consumers drop further instances only when the lists are complete. */
    private static final TableSize SIZE = TableSize.of(10_000, 200);

    /** Limits what a message carries in addition to its list. */
    private static final int MAX_PER_SERVICE = 1_000;

    private final Map<ServiceName, List<InstanceKey>> keys = new ConcurrentHashMap<>();
    private volatile Consumer<ServiceName> listener = service -> {};
    private volatile boolean isClosed;
    private long bytes;

    RemovedInstances() {}

    /** Those of a service. They only become more, until the startup grace ends. */
    public List<InstanceKey> of(ServiceName service) {
        return keys.getOrDefault(service, List.of());
    }

    /**
     * Those of a list, which may be inherited from another namespace. A view also loses the instances that have returned
     * with other metadata: a consumer that kept them would call the wrong version.
     */
    public List<InstanceKey> of(ServiceSnapshot whole, View view) {
        ServiceSnapshot origin = whole.origin();
        List<InstanceKey> removed = of(origin == null ? whole.service() : origin.service());
        return isClosed || view.metadata().isEmpty()
                ? removed
                : Stream.concat(removed.stream(), whole.leftOutByMetadata(view)).toList();
    }

    /** Sets the listener for removals that cause no push, because the instance was not listed. */
    public void onUnlisted(Consumer<ServiceName> next) {
        listener = next;
    }

    /** Notes the removal of an instance, given the service's list before it. */
    public void add(ServiceSnapshot published, InstanceKey key) {
        if (!isClosed
                && put(published.service(), key)
                && published.all().instances().stream()
                        .noneMatch(each -> each.key().equals(key))) {
            listener.accept(published.service());
        }
    }

    /** Notes a registered instance that lists can lack because it is drained, disabled or unhealthy. On its shard's loop. */
    void addIfOutOfTraffic(ServiceState service, InstanceKey key) {
        if (!isClosed && service.instances().newest(key) != null) {
            Instance visible = service.visible(key);
            if ((visible == null || !visible.isHealthy()) && put(service.name(), key)) {
                listener.accept(service.name());
            }
        }
    }

    private synchronized boolean put(ServiceName service, InstanceKey key) {
        List<InstanceKey> known = of(service);
        if (isClosed || bytes >= SIZE.maxBytes() || known.size() >= MAX_PER_SERVICE || known.contains(key)) {
            return false;
        }
        keys.put(service, Stream.concat(known.stream(), Stream.of(key)).toList());
        bytes += SIZE.bytesOf(service.length() + key.length());
        return true;
    }

    synchronized void close() {
        isClosed = true;
        keys.clear();
    }
}
