// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TableSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The instances of one shard that have changed since they were last passed to a journal. Only their keys are kept, and
 * their state is read when they are passed on, so what is passed on later is always newer. Confined to the shard's loop.
 */
public final class UnsavedInstances {
    /** Beyond this many changes between two saves, a snapshot costs less. This also bounds the memory if the disk hangs. */
    public static final int MAX_CHANGES = 10_000;

    /** Long names take the room of several changes, because they may outlive their services. */
    private static final TableSize SIZE = new TableSize(MAX_CHANGES, 150);

    /** The changes in one slice of the loop's work, and so in one entry of the journal. */
    private static final int SLICE = 500;

    private final RegistryShard shard;
    private final Kind kind;
    private List<Changed> changed = new ArrayList<>();
    private long changedBytes;
    private boolean isTracking;
    private boolean hasOverflowed;

    /** Which changes are tracked. */
    public enum Kind {
        /** New registrations of this server's clients, and what the server has learned about them since. */
        OWN,
        /** Saved registrations of this server's clients that were removed or replaced. None of these is dropped. */
        ENDED,
        /** Every change of the other members' registrations. */
        REPLICAS
    }

    private record Changed(ServiceName service, InstanceKey key) {}

    UnsavedInstances(RegistryShard shard, Kind kind) {
        this.shard = shard;
        this.kind = kind;
        this.isTracking = kind == Kind.ENDED;
    }

    /**
     * Passes on the changes of all shards since the previous call. The first call begins the tracking. Any thread.
     *
     * @param journal called on the loops; must not block
     * @return whether no change was dropped; otherwise a snapshot is needed
     */
    public static CompletableFuture<Boolean> collect(
            Registry registry, Kind kind, Consumer<List<ChangedInstances>> journal) {
        return RegistryShard.<Boolean>copyAll(
                        registry.shards(),
                        (shard, done) -> shard.unsaved(kind).passOn(journal, isWhole -> done.accept(List.of(isWhole))))
                .thenApply(results -> !results.contains(false));
    }

    void add(Registration claim) {
        if (!isTracking || hasOverflowed) {
            return;
        }
        changedBytes +=
                SIZE.bytesOf(claim.service().length() + claim.instance().key().length());
        if (kind != Kind.ENDED && changedBytes > SIZE.maxBytes()) {
            hasOverflowed = true;
            changed.clear();
        } else {
            claim.awaitsJournal = true;
            changed.add(new Changed(claim.service(), claim.instance().key()));
        }
    }

    void passOn(Consumer<List<ChangedInstances>> journal, Consumer<Boolean> done) {
        assert shard.loop().inLoop();
        Iterator<Changed> all = changed.iterator();
        boolean isWhole = !hasOverflowed;
        changed = new ArrayList<>();
        changedBytes = 0;
        hasOverflowed = false;
        isTracking = true;
        passOn(all, journal, () -> done.accept(isWhole));
    }

    private void passOn(Iterator<Changed> rest, Consumer<List<ChangedInstances>> journal, Runnable done) {
        while (rest.hasNext()) {
            List<ChangedInstances> slice = nextSlice(rest);
            if (!slice.isEmpty()) {
                journal.accept(slice);
            }
            // Acknowledgements wait for the ended ones, which the loop has just handled in one go anyway.
            if (rest.hasNext() && kind != Kind.ENDED) {
                shard.loop().after(0, () -> passOn(rest, journal, done));
                return;
            }
        }
        done.run();
    }

    private List<ChangedInstances> nextSlice(Iterator<Changed> rest) {
        Map<ServiceName, Set<InstanceKey>> keys = new HashMap<>();
        for (int i = 0; i < SLICE && rest.hasNext(); i++) {
            Changed next = rest.next();
            if (kind != Kind.OWN || hasUnsavedClaim(next)) {
                keys.computeIfAbsent(next.service(), service -> new HashSet<>(2))
                        .add(next.key());
            }
        }
        List<ChangedInstances> slice = new ArrayList<>(keys.size());
        keys.forEach((service, ofService) -> slice.add(new ChangedInstances(ofService, present(service, ofService))));
        return slice;
    }

    /** False if the claim has gone again, or was passed on together with the one that it has replaced. */
    private boolean hasUnsavedClaim(Changed instance) {
        for (Registration claim : shard.claims(instance.service(), instance.key())) {
            if (claim.awaitsJournal && !claim.isRemote()) {
                return true;
            }
        }
        return false;
    }

    private ServiceRecord present(ServiceName service, Set<InstanceKey> keys) {
        List<Registration> newest = new ArrayList<>();
        List<Registration> replicas = new ArrayList<>();
        for (InstanceKey key : keys) {
            List<Registration> claims = shard.claims(service, key);
            if (kind == Kind.REPLICAS) {
                claims.stream().filter(Registration::isRemote).forEach(replicas::add);
            } else if (!claims.isEmpty()) {
                claims.forEach(claim -> claim.awaitsJournal = false);
                newest.add(claims.get(0));
            }
        }
        return kind == Kind.REPLICAS
                ? new ServiceRecord(service, replicas, Map.of(), Set.of())
                : ServiceRecord.of(service, newest);
    }
}
