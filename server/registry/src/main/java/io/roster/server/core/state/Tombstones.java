// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.command.Tombstone;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.loop.EventLoop;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The recent deregistrations of one shard that another server of the cluster may have missed. A registration whose tombstone was
 * dropped still ends, with its grace period or its heartbeats. Confined to the shard's loop.
 */
public final class Tombstones {

    /** The longest startup grace by default: no server keeps an absent client for longer. */
    private static final long KEPT_MS = 600_000;

    /** About 5 MB with usual names. The oldest are dropped. */
    private static final int MAX_INSTANCES = 10_000;

    private static final int MAX_PER_INSTANCE = 4;

    private record Place(ServiceName service, InstanceKey key) {}

    private record Entry(List<Tombstone> newestFirst, long addedMs) {}

    private final EventLoop loop;
    private final Map<Place, Entry> oldestFirst = new LinkedHashMap<>();

    Tombstones(EventLoop loop) {
        this.loop = loop;
    }

    /** Those of an instance. */
    public List<Tombstone> of(ServiceName service, InstanceKey key) {
        Entry entry = oldestFirst.isEmpty() ? null : oldestFirst.get(new Place(service, key));
        return entry == null ? List.of() : entry.newestFirst();
    }

    /** Visits each instance that has one, or has {@linkplain #addMove moved}. */
    public void forEach(BiConsumer<ServiceName, InstanceKey> visitor) {
        oldestFirst.keySet().forEach(place -> visitor.accept(place.service(), place.key()));
    }

    /** Drops those that are too old. */
    public void trim() {
        Iterator<Entry> entries = oldestFirst.values().iterator();
        while (entries.hasNext() && loop.nowMs() - entries.next().addedMs() > KEPT_MS) {
            entries.remove();
        }
    }

    /** That of a client, or null. */
    @Nullable
    Tombstone find(ServiceName service, InstanceKey key, String clientId) {
        for (Tombstone tombstone : of(service, key)) {
            if (tombstone.claim().clientId().equals(clientId)) {
                return tombstone;
            }
        }
        return null;
    }

    /** Adds one and returns true, unless the same or a later one of its client is known. */
    boolean add(ServiceName service, Tombstone added) {
        Place place = new Place(service, added.claim().key());
        Entry before = oldestFirst.get(place);
        List<Tombstone> all = new ArrayList<>(1);
        all.add(added);
        if (before != null) {
            for (Tombstone known : before.newestFirst()) {
                boolean isOfClient = known.claim().equals(added.claim());
                if (isOfClient && !added.isAfter(known)) {
                    return false;
                } else if (!isOfClient && all.size() < MAX_PER_INSTANCE) {
                    all.add(known);
                }
            }
        }
        put(place, all);
        return true;
    }

    /** A client has taken an instance from this server to another one. A member that has missed this must not take it for a removal. */
    void addMove(ServiceName service, InstanceKey key) {
        put(new Place(service, key), of(service, key));
    }

    private void put(Place place, List<Tombstone> all) {
        oldestFirst.remove(place);
        oldestFirst.put(place, new Entry(all, loop.nowMs()));
        if (oldestFirst.size() > MAX_INSTANCES) {
            oldestFirst.remove(oldestFirst.keySet().iterator().next());
        }
    }
}
