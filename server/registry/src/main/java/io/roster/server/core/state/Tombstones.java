// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.command.Tombstone;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.RecentEntries;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TableSize;
import io.roster.server.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The recent deregistrations of one shard that another server of the cluster may have missed. A registration whose tombstone was
 * dropped still ends, with its grace period or its heartbeats. Confined to the shard's loop.
 */
public final class Tombstones {

    /** The longest startup grace by default: no server keeps an absent client for longer. */
    private static final long KEPT_MS = 600_000;

    /** An entry has the tombstones of one instance. */
    private static final TableSize SIZE = TableSize.of(10_000, 500);

    private static final int MAX_PER_INSTANCE = 4;

    private record Place(ServiceName service, InstanceKey key) {}

    private final EventLoop loop;

    /** The tombstones of each instance, the newest first. */
    private final RecentEntries<Place, List<Tombstone>> places =
            new RecentEntries<>(SIZE, place -> place.service().namespace());

    Tombstones(EventLoop loop) {
        this.loop = loop;
    }

    /** Those of an instance. */
    public List<Tombstone> of(ServiceName service, InstanceKey key) {
        List<Tombstone> all = places.keys().isEmpty() ? null : places.get(new Place(service, key));
        return all == null ? List.of() : all;
    }

    /** Visits each instance that has one, or has {@linkplain #addMove moved}. */
    public void forEach(BiConsumer<ServiceName, InstanceKey> visitor) {
        places.keys().forEach(place -> visitor.accept(place.service(), place.key()));
    }

    /** Drops those that are too old. */
    public void trim() {
        places.removeBefore(loop.nowMs() - KEPT_MS);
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
        List<Tombstone> before = places.get(place);
        List<Tombstone> all = new ArrayList<>(1);
        all.add(added);
        if (before != null) {
            for (Tombstone known : before) {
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
        int chars = place.service().length() + place.key().length();
        for (Tombstone each : all) {
            chars += each.claim().clientId().length() + each.claim().key().length();
        }
        places.put(place, all, chars, loop.nowMs());
    }
}
