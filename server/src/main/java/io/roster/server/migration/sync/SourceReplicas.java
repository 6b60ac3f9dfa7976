// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.migration.source.OverrideEdit;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes the replicas of one service to the source, and keeps them alive. Used by one thread at a time.
 *
 * <p>Nacos has no conditional write for instances. So while an HTTP client returns to Nacos, its replica can overwrite
 * a registration of the last two seconds.
 */
public final class SourceReplicas {
    /** Nacos 2 and 3 remove an address that has been silent for three minutes, whatever its instances ask for. */
    private static final long RENEW_MS = 45_000;

    /** With the time until the next comparison, this stays below the minute after which Nacos drops an override. */
    private static final long RENEW_OVERRIDDEN_MS = 30_000;

    /** See {@link #remove}. */
    private static final String REMOVAL_CLUSTER = "roster-removed";

    /** Then the changes of the service have their turn. */
    private static final int RENEWED_AT_ONCE = 20;

    /** The time in which all servers of a source learn of a change. Those of Nacos need a second. */
    public static final long SPREAD_MS = 2_500;

    private final ServiceName service;
    private final String origin;
    private final boolean syncsOverrides;
    private final OverriddenReplicas overridden = new OverriddenReplicas();

    /** The replicas in the latest list of the source, and its other instances. */
    private Map<InstanceKey, Instance> listed = Map.of();

    private Set<InstanceKey> originals = Set.of();

    /** The writes that the list of the source does not show yet. */
    private final Map<InstanceKey, Written> written = new HashMap<>();

    private final Map<InstanceKey, Long> renewalsMs = new HashMap<>();

    /** Since when a replica has been listed beside its original. It stays until each server of the source has that. */
    private final Map<InstanceKey, Long> doubledMs = new HashMap<>();

    /**
     * The latest write of a replica.
     *
     * @param refusal null if the source has accepted it
     */
    private record Written(
            Instance copy,
            boolean isRemoval,
            long atMs,
            @Nullable String refusal) {}

    /** @param origin the mark of the replicas */
    SourceReplicas(ServiceName service, String origin, boolean syncsOverrides) {
        this.service = service;
        this.origin = origin;
        this.syncsOverrides = syncsOverrides;
    }

    /** The source may have lost everything. */
    void onConnection() {
        written.replaceAll((key, write) -> new Written(
                write.copy(), write.isRemoval(), write.atMs() - SyncedDigests.SHOWN_WITHIN_MS, write.refusal()));
    }

    /** Takes the latest list of the source. */
    void onList(SourceReader.Listing listing, long nowMs) {
        listed = LocalServices.byKey(listing.instances().stream()
                .filter(MigrationMarks::isCopy)
                .sorted(Comparator.comparing(copy -> !MigrationMarks.isFrom(copy, origin))));
        originals = listing.instances().stream()
                .filter(each -> !MigrationMarks.isCopy(each))
                .map(Instance::key)
                .collect(Collectors.toSet());
        listed.forEach((key, shown) -> {
            if (syncsOverrides && overridden.onListed(shown, originals.contains(key), nowMs)) {
                renewalsMs.put(key, nowMs);
            }
        });
    }

    /** See {@link OverriddenReplicas#settled}. */
    @Nullable
    Instance settled(InstanceKey key) {
        return overridden.settled(key);
    }

    /** Whether two instances are equal, apart from their health and the marks of a migration. */
    static boolean hasSameValues(Instance one, Instance other) {
        return MigrationMarks.plain(one).equals(MigrationMarks.plain(other).withHealthy(one.isHealthy()));
    }

    /**
     * Makes the replicas of the source equal to the wanted ones.
     *
     * @param mayRemove whether this server knows all instances of its side
     */
    void update(
            Source source,
            SourceReader.Listing listing,
            Map<InstanceKey, Instance> wanted,
            boolean mayRemove,
            long nowMs)
            throws IOException {
        onList(listing, nowMs);
        written.entrySet()
                .removeIf(write -> write.getValue().isRemoval()
                        ? !listed.containsKey(write.getKey())
                                && nowMs - write.getValue().atMs() >= SyncedDigests.SHOWN_WITHIN_MS
                        : isSame(listed.get(write.getKey()), write.getValue().copy(), listing, source));
        doubledMs.keySet().retainAll(Sets.intersection(listed.keySet(), originals));
        Sets.intersection(listed.keySet(), originals).forEach(key -> doubledMs.putIfAbsent(key, nowMs));
        // Removals come first: Nacos has one place for an address, whatever its cluster.
        for (InstanceKey key : Sets.difference(Sets.union(listed.keySet(), written.keySet()), wanted.keySet())
                .immutableCopy()) {
            Instance copy = present(key, listed.get(key), nowMs);
            if (!listed.containsKey(key) && (originals.contains(key) || copy == null)) {
                // A program may have registered in the place of the replica.
                written.computeIfPresent(key, (same, write) -> write.isRemoval() ? write : null);
            } else if (copy != null && mayRemove && MigrationMarks.isFrom(copy, origin) && !isKept(key, nowMs)) {
                write(source, copy, true, nowMs);
            }
        }
        for (Instance copy : wanted.values()) {
            Instance present = present(copy.key(), listed.get(copy.key()), nowMs);
            Instance shown = listed.get(copy.key());
            if (present == null || !isSame(present, copy, listing, source)) {
                write(source, copy, false, nowMs);
            } else if (shown != null && refusal(copy.key()) == null) {
                overridden.adopt(shown, nowMs);
                if (overridden.hasOtherLease(shown) && overridden.isOverdue(copy.key(), nowMs)) {
                    renewalsMs.put(copy.key(), nowMs);
                    removeMarks(source, shown);
                }
            }
        }
        overridden.retain(wanted.keySet());
        renewalsMs.keySet().retainAll(wanted.keySet());
        listed.values().stream()
                .filter(copy -> wanted.containsKey(copy.key()) && MigrationMarks.isFrom(copy, origin))
                .forEach(copy -> renewalsMs.putIfAbsent(copy.key(), nowMs));
    }

    private boolean isKept(InstanceKey key, long nowMs) {
        Long sinceMs = doubledMs.get(key);
        return sinceMs != null && nowMs - sinceMs < SPREAD_MS;
    }

    /** Whether time alone will change what {@link #update} does. */
    boolean isWaiting(long nowMs) {
        return doubledMs.keySet().stream().anyMatch(key -> isKept(key, nowMs))
                || listed.values().stream().anyMatch(overridden::hasOtherLease);
    }

    /** The replica that the source has: its list follows a write only after a moment. */
    private @Nullable Instance present(InstanceKey key, @Nullable Instance listed, long nowMs) {
        Written write = written.get(key);
        if (write == null || nowMs - write.atMs() >= SyncedDigests.SHOWN_WITHIN_MS) {
            return listed;
        }
        return write.isRemoval() ? null : write.copy();
    }

    /** Whether a replica needs no new registration. That would not change what an override shows. */
    private boolean isSame(@Nullable Instance present, Instance copy, SourceReader.Listing listing, Source source) {
        if (present == null
                || (present.isHealthy() != copy.isHealthy() && !(listing.isProtected() && present.isHealthy()))) {
            return false;
        }
        boolean isKnown = overridden.knows(copy.key()) && refusal(copy.key()) == null;
        return (syncsOverrides && isKnown && source.reader().keepsOverrides())
                ? overridden.isRegistered(copy)
                : hasSameValues(present, copy);
    }

    /**
     * An original does not show whether it has an override. If its client is redirected and reconnects to another server
     * of the source, that override expires unless the replica beside it is registered again.
     */
    private boolean mayBeOverridden(InstanceKey key) {
        return overridden.mayBeOverridden(key) || (syncsOverrides && originals.contains(key));
    }

    private void write(Source source, Instance copy, boolean isRemoval, long nowMs) throws IOException {
        String refusal = null;
        try {
            if (isRemoval) {
                remove(source, copy);
            } else {
                boolean isOverridden = mayBeOverridden(copy.key());
                Instance leased =
                        MigrationMarks.withLongLease(copy, isOverridden ? 1 + Math.floorMod(nowMs, 99_991) : 0);
                source.writer().register(service, leased);
                overridden.onRegistered(
                        leased, listed.containsKey(copy.key()) || written.containsKey(copy.key()), nowMs);
                renewalsMs.put(copy.key(), nowMs + (isOverridden ? RENEW_OVERRIDDEN_MS : RENEW_MS));
            }
        } catch (RegistryException refused) {
            refusal = refused.text();
        }
        written.put(copy.key(), new Written(copy, isRemoval, nowMs, refusal));
    }

    /**
     * A deregistration beside the original would make Nacos drop the original's override. Overrides belong to an address
     * and a cluster, so the replica first moves to another cluster.
     */
    private void remove(Source source, Instance copy) throws IOException {
        InstanceKey key = copy.key();
        Instance removed = copy;
        if (syncsOverrides && originals.contains(key)) {
            removed = new Instance(
                    new InstanceKey(key.ip(), key.port(), REMOVAL_CLUSTER),
                    0,
                    false,
                    false,
                    Map.of(MigrationMarks.MARK, origin));
            source.writer().register(service, removed);
        }
        source.writer().deregister(service, removed);
        Written earlier = written.get(key);
        if (syncsOverrides
                && earlier != null
                && earlier.isRemoval()
                && earlier.refusal() == null
                && !originals.contains(key)) {
            // It has outlived a deregistration, so it is an original.
            removeMarks(source, copy);
        }
    }

    /** Nacos's console saves all metadata in the override. With the marks there, the original would look like a replica. */
    private void removeMarks(Source source, Instance shown) throws IOException {
        if (source.reader().keepsOverrides()) {
            source.writer().edit(service, shown, new OverrideEdit.RemoveMetadata(MigrationMarks.ADDED));
        }
    }

    /**
     * Sends some of the heartbeats that are due. Returns whether there are more.
     *
     * @param isReturning whether an HTTP client may just be taking the place of a replica, which a registration would undo
     */
    boolean renew(Source source, Map<InstanceKey, Instance> wanted, Predicate<InstanceKey> isReturning, long nowMs)
            throws IOException {
        List<Instance> due = wanted.values().stream()
                .filter(copy -> renewalsMs.getOrDefault(copy.key(), Long.MAX_VALUE) <= nowMs)
                .toList();
        for (Instance copy : Iterables.limit(due, RENEWED_AT_ONCE)) {
            boolean isOverridden = mayBeOverridden(copy.key());
            renewalsMs.put(copy.key(), nowMs + (isOverridden ? SPREAD_MS : RENEW_MS));
            // An HTTP client has the same place as a replica, so only a gRPC client is listed beside one.
            boolean mayBeReplaced = isReturning.test(copy.key()) && !doubledMs.containsKey(copy.key());
            // A heartbeat would make it healthy.
            if (!copy.isHealthy()
                    || (isOverridden && !mayBeReplaced)
                    || !source.writer().renew(service, copy.key())) {
                write(source, copy, false, nowMs);
            }
        }
        return due.size() > RENEWED_AT_ONCE;
    }

    /** Why the source has refused the latest write of a replica; null if it has not. */
    @Nullable
    String refusal(InstanceKey key) {
        Written write = written.get(key);
        return write == null ? null : write.refusal();
    }

    boolean isEmpty() {
        return written.isEmpty() && renewalsMs.isEmpty();
    }
}
