// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.FactChange;
import io.roster.server.core.state.ServicePast;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the list of one consumer said about an address at a known time, and when that changed. Immutable. */
final class InstanceTimeline {
    /** Each point in time computes a whole list, so the search is shorter in large services. */
    private static final int MAX_COMPUTED_INSTANCES = 100_000;

    final Point at;

    /** When the instance last entered or left the consumer's traffic; null if it has not since {@link #sinceMs}. */
    final @Nullable Turn last;

    final @Nullable Turn next;
    final long sinceMs;

    /** Whether the address had an instance at any of the times that were looked at. */
    final boolean hasInstance;

    private final ServicePast past;
    private final ListConsumer consumer;
    private final InstanceKey address;

    /** The instance at one time. The entry is null if none had the address. */
    record Point(long atMs, Listing.@Nullable Entry entry) {
        boolean takesCalls() {
            return entry != null && entry.takesCalls();
        }
    }

    /**
     * An instance has entered or left traffic.
     *
     * @param service where it is registered
     * @param cause its own change at that time; null if something else has changed
     * @param revision the revision of the consumer's service that has the change; 0 for an inherited change
     */
    record Turn(Point after, ServiceName service, FactChange.@Nullable OfInstance cause, long revision) {}

    InstanceTimeline(ServicePast past, ListConsumer consumer, InstanceKey address, long atMs) {
        this.past = past;
        this.consumer = consumer;
        this.address = address;
        this.at = point(atMs);
        NavigableSet<Long> times = past.times();
        List<Point> earlier = untilTurn(at, times.headSet(atMs, false).descendingSet());
        List<Point> later = untilTurn(at, times.tailSet(atMs, false));
        this.sinceMs = earlier.get(earlier.size() - 1).atMs();
        this.last = turn(Lists.reverse(earlier));
        this.next = turn(later);
        this.hasInstance = Stream.concat(earlier.stream(), later.stream()).anyMatch(each -> each.entry() != null);
    }

    private Point point(long atMs) {
        return new Point(
                atMs,
                Listing.of(past.at(atMs), consumer, atMs).entries().stream()
                        .filter(each -> address.isAt(each.facts().key())
                                || each.facts().otherKeys().stream().anyMatch(address::isAt))
                        .max(Comparator.comparing(Listing.Entry::takesCalls))
                        .orElse(null));
    }

    /** The points at these times, up to the first that differs from the start. */
    private List<Point> untilTurn(Point start, Set<Long> times) {
        List<Point> points = new ArrayList<>(List.of(start));
        for (long atMs : Iterables.limit(times, 2 + MAX_COMPUTED_INSTANCES / (1 + past.size()))) {
            Point point = point(atMs);
            points.add(point);
            if (point.takesCalls() != start.takesCalls()) {
                break;
            }
        }
        return points;
    }

    private @Nullable Turn turn(List<Point> oldestFirst) {
        int index = Iterables.indexOf(
                oldestFirst, each -> each.takesCalls() != oldestFirst.get(0).takesCalls());
        if (index < 0) {
            return null;
        }
        Point after = oldestFirst.get(index);
        Listing.Entry offered =
                Objects.requireNonNull((after.takesCalls() ? after : oldestFirst.get(index - 1)).entry());
        FactChange.OfInstance cause = null;
        for (FactChange change : past.changesAt(offered.service().namespace(), after.atMs())) {
            if (change instanceof FactChange.OfInstance own
                    && own.key().equals(offered.facts().key())) {
                cause = own;
            }
        }
        long revision = past.changesAt(past.service().namespace(), after.atMs()).stream()
                .mapToLong(FactChange::revision)
                .min()
                .orElse(0);
        return new Turn(after, offered.service(), cause, revision);
    }
}
