// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.migration.local.LocalServices;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which replicas of the ephemeral instances of one service each side should have. It knows neither side, and no clock.
 * Used by one thread at a time.
 *
 * <p>A client that changes over is registered on neither side for some seconds. So its instances get a bridge beforehand: a
 * replica on both sides, which stays until the instance has arrived.
 */
public final class WantedReplicas {
    /** The slowest client registers again after 30 s. */
    public static final long RETURN_MS = 40_000;

    /** A Nacos cluster lists the gRPC clients of a stopped server for another three minutes. */
    static final long STALE_MS = 240_000;

    /** The instances that are registered there, as far as is known. */
    private Map<InstanceKey, Instance> theirs;

    /** Those that were missing on a new connection: after a restart of the source, their clients need time to return. */
    private final Map<InstanceKey, Instance> missing = new HashMap<>();

    private long missingUntilMs;
    private Map<InstanceKey, Instance> ours = Map.of();

    /** When instances were registered here that are still there, too. There they will end, or become unhealthy first. */
    private final Map<InstanceKey, Long> arrivalsMs = new HashMap<>();

    /** Since when the source has also listed an instance whose client is connected here. */
    private final Map<InstanceKey, Long> staleSinceMs = new HashMap<>();

    private Set<InstanceKey> stale = Set.of();
    private boolean isFirst = true;

    private final Map<InstanceKey, Bridge> bridges = new HashMap<>();

    /**
     * The bridge of one instance.
     *
     * @param instance null once it has arrived, or is given up
     * @param untilMs identifies the request for it; a later one builds it again
     * @param leftMs since when it has not been registered on its former side, if it has left
     */
    private record Bridge(@Nullable Instance instance, boolean wasHere, boolean isLeft, long leftMs, long untilMs) {}

    /** @param known what the source had when a migration last reached it */
    WantedReplicas(Map<InstanceKey, Instance> known) {
        theirs = known;
    }

    /** The next instances of the source come from a connection that began at this time. */
    void onConnection(long connectedMs) {
        missing.putAll(theirs);
        missingUntilMs = connectedMs + RETURN_MS;
    }

    /**
     * Takes what is registered now; replicas do not count.
     *
     * @param there null if the source cannot be reached
     * @param bridgedUntilMs until when the client of an instance may be changing over; 0 if it is not
     */
    void update(
            Map<InstanceKey, Instance> here,
            @Nullable Map<InstanceKey, Instance> there,
            ToLongFunction<InstanceKey> bridgedUntilMs,
            long nowMs) {
        here.keySet().stream()
                .filter(key -> !isFirst && !ours.containsKey(key))
                .forEach(key -> arrivalsMs.put(key, nowMs));
        isFirst = false;
        ours = here;
        if (there != null) {
            theirs = there;
            missing.keySet()
                    .removeIf(key -> there.containsKey(key) || here.containsKey(key) || nowMs >= missingUntilMs);
        } else {
            // These clients have switched. Their replicas must not return when they deregister.
            theirs = Map.copyOf(Maps.filterKeys(theirs, key -> !here.containsKey(key)));
            missing.keySet().removeAll(here.keySet());
        }
        arrivalsMs
                .entrySet()
                .removeIf(each -> !ours.containsKey(each.getKey())
                        || !theirs.containsKey(each.getKey())
                        || nowMs - each.getValue() >= RETURN_MS);
        bridges.entrySet().removeIf(each -> {
            long untilMs = bridgedUntilMs.applyAsLong(each.getKey());
            return untilMs == 0
                    || (each.getValue().instance() == null && each.getValue().untilMs() != untilMs);
        });
        // One that is on both sides needs no bridge.
        Sets.symmetricDifference(ours.keySet(), theirs.keySet()).stream()
                .filter(key -> bridgedUntilMs.applyAsLong(key) != 0)
                .forEach(key -> bridges.putIfAbsent(
                        key,
                        new Bridge(ours.getOrDefault(key, theirs.get(key)), ours.containsKey(key), false, nowMs, 0)));
        bridges.replaceAll((key, bridge) -> next(key, bridge, bridgedUntilMs.applyAsLong(key), nowMs));
    }

    /**
     * Keeps the replicas of connected instances while the source may list only what is left of their earlier
     * connections. That ends without warning. Called after {@link #update}.
     */
    void keepBesideStale(Set<InstanceKey> connectedHere, long nowMs) {
        Set<InstanceKey> doubled = Sets.intersection(connectedHere, theirs.keySet());
        staleSinceMs.keySet().retainAll(doubled);
        doubled.forEach(key -> staleSinceMs.putIfAbsent(key, nowMs));
        stale = Set.copyOf(Maps.filterValues(staleSinceMs, sinceMs -> nowMs - sinceMs < STALE_MS)
                .keySet());
    }

    private Bridge next(InstanceKey key, Bridge bridge, long untilMs, long nowMs) {
        Instance atHome = (bridge.wasHere() ? ours : theirs).get(key);
        long leftMs = atHome == null && bridge.isLeft() ? bridge.leftMs() : nowMs;
        boolean isOver = bridge.instance() == null
                || (bridge.wasHere() ? theirs : ours).containsKey(key)
                || nowMs - leftMs >= RETURN_MS;
        Instance newest = atHome == null ? bridge.instance() : atHome;
        return new Bridge(isOver ? null : newest, bridge.wasHere(), atHome == null, leftMs, untilMs);
    }

    private Stream<Instance> bridged() {
        return bridges.values().stream().flatMap(bridge -> Stream.ofNullable(bridge.instance()));
    }

    /** The instances that need a replica here. One that is registered here, too, hides its replica. */
    Map<InstanceKey, Instance> here() {
        return LocalServices.byKey(Streams.concat(theirs.values().stream(), bridged(), missing.values().stream()));
    }

    /** The instances that need a replica there. It could replace the registration of a program, so such an instance gets none. */
    Map<InstanceKey, Instance> there() {
        return LocalServices.byKey(Stream.concat(
                ours.values().stream()
                        .filter(each -> !theirs.containsKey(each.key())
                                || arrivalsMs.containsKey(each.key())
                                || stale.contains(each.key())),
                bridged()));
    }

    /** Whether time alone will change the result. */
    boolean isWaiting() {
        return !missing.isEmpty() || !arrivalsMs.isEmpty() || !bridges.isEmpty();
    }

    /** Whether a replica here stays only because the source may just have restarted. */
    boolean isMissing(InstanceKey key) {
        return missing.containsKey(key);
    }

    int countHere() {
        return ours.size();
    }

    int countThere() {
        return theirs.size();
    }
}
