// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.OverrideFields;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.loop.Threads;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.source.OverrideEdit;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Sentence;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Synchronizes the overrides and drains of the ephemeral instances of one service with Nacos. Both registries store
 * them, so that they hold when a client switches while the other registry is down. Used by one thread at a time.
 */
final class OverrideSync {
    private static final Logger log = LoggerFactory.getLogger(OverrideSync.class);

    /** In a cluster, an edit starts from one server's copy of the override, which learns of a commit after 500 ms. */
    static final long EDIT_PAUSE_MS = 700;

    /** Nacos drops an override within two minutes after its instance has gone. */
    private static final long FORGET_MS = 130_000;

    private final ServiceName service;
    private final LocalServices localServices;
    private final Synchronizer synchronizer;
    private final SourceReplicas replicas;
    private final OverrideMark mark;

    /** Only the instances that have had an override on either side. */
    private final Map<InstanceKey, Tracked> tracked = new HashMap<>();

    /** What the source last showed of the instances that are registered only there. */
    private final Map<InstanceKey, Instance> originals = new HashMap<>();

    private final Map<InstanceKey, Sentence> refusals = new HashMap<>();
    private Map<InstanceKey, Instance> registeredBefore = Map.of();
    private boolean isNewConnection;
    private boolean isWaiting;
    private boolean hasStored;

    private static final class Tracked {
        final OverrideMerge merge;
        final Deque<OverrideEdit> edits = new ArrayDeque<>();

        /** The instance in the source before the next edit. */
        @Nullable
        Instance edited;

        Map<String, String> replica = Map.of();
        long editedMs;
        long seenMs;

        Tracked(OverrideMark mark, long nowMs) {
            this.merge = new OverrideMerge(mark);
            this.editedMs = nowMs - SourceReplicas.SPREAD_MS;
            this.seenMs = nowMs;
        }
    }

    OverrideSync(ServiceName service, LocalServices localServices, Synchronizer synchronizer, SourceReplicas replicas) {
        this.service = service;
        this.localServices = localServices;
        this.synchronizer = synchronizer;
        this.replicas = replicas;
        this.mark = new OverrideMark(synchronizer.mark());
    }

    void onConnection() {
        isNewConnection = true;
        tracked.values().forEach(each -> each.merge.onGap());
    }

    /** What the replica of an instance of the source is registered with. */
    Instance forReplicaHere(Instance shown) {
        return mark.remove(shown);
    }

    /** The same for an instance of this side: without its copies, so that the source shows whether they still hold. */
    Instance forReplicaThere(ClaimView claim) {
        Instance registered = claim.registration().instance();
        boolean isDown = !claim.health().isHealthy();
        if (claim.registration().isLeased() && synchronizer.bridgedUntilMs(registered.key()) != 0) {
            // Its client may take the replica's place at any moment, so a new value must not cause a registration.
            return InstanceFacts.effective(registered, isDown, null, List.of());
        }

        AttributedOverride stored = localServices.override(service, localServices.storedKey(claim.registration()));
        InstanceOverride own = OverrideFields.override(stored.withoutCopies());
        return InstanceFacts.effective(registered, isDown, own, claim.drains());
    }

    /** The replicas of an earlier run or another server show what the source had, even if it has stopped since. */
    void adopt(List<ClaimView> claims) {
        claims.stream()
                .map(claim -> claim.registration().instance())
                .filter(each -> MigrationMarks.isFrom(each, synchronizer.origin()))
                .forEach(each -> originals.putIfAbsent(each.key(), each));
    }

    /** Copies the values of the instances whose clients have just come here. It does not need the source. */
    void copyForArrivals(List<ClaimView> claims) {
        Set<InstanceKey> present = new HashSet<>();
        for (ClaimView claim : ephemeral(claims)) {
            Instance instance = claim.registration().instance();
            present.add(instance.key());
            Instance original = MigrationMarks.isCopy(instance) ? null : originals.remove(instance.key());
            if (original != null) {
                InstanceKey key = localServices.storedKey(claim.registration());
                AttributedOverride stored = localServices.override(service, key);
                try {
                    store(
                            key,
                            stored,
                            OverrideMerge.onArrival(
                                    stored, InstanceSides.fields(original), InstanceSides.fields(instance)));
                } catch (RegistryException refusal) {
                    refusals.put(instance.key(), refusal.sentence());
                }
            }
        }
        originals.keySet().retainAll(present);
    }

    /** Compares with a list that has the disabled instances too. Returns whether an override here has changed. */
    boolean sync(Source source, SourceReader.Listing listing, List<ClaimView> claims) throws IOException {
        Map<InstanceKey, Instance> there = LocalServices.byKey(listing.instances().stream()
                .filter(each -> !each.isPersistent())
                .sorted(Comparator.comparing(MigrationMarks::isCopy)));
        Map<InstanceKey, Instance> registered = new HashMap<>();
        isWaiting = false;
        for (ClaimView claim : ephemeral(claims)) {
            Instance instance = claim.registration().instance();
            registered.put(instance.key(), instance);
            try {
                sync(source, claim, there.get(instance.key()));
            } catch (RegistryException refusal) {
                refusals.put(instance.key(), refusal.sentence());
            }
        }
        tracked.forEach((key, each) -> {
            if (!there.containsKey(key)) {
                each.merge.onReplicaRemoved(each.replica);
                each.edits.clear();
            }
        });
        tracked.values().removeIf(each -> synchronizer.nowMs() - each.seenMs > FORGET_MS);
        refusals.keySet().retainAll(registered.keySet());
        registeredBefore = registered;
        isNewConnection = false;
        boolean isChanged = hasStored;
        hasStored = false;
        return isChanged;
    }

    /** Sends the remaining edits before the synchronization stops, so that no value stays without its mark. */
    void flush(Source source) {
        try {
            for (Tracked each : tracked.values()) {
                while (!each.edits.isEmpty()) {
                    Threads.sleep(
                            Math.max(0, each.editedMs + EDIT_PAUSE_MS - synchronizer.nowMs()), "editing an override");
                    sendNext(source, each);
                }
            }
        } catch (IOException | RegistryException failure) {
            log.warn("an override of {} is incomplete in the source registry: {}", service, failure.getMessage());
        }
    }

    /** Whether time alone will change what {@link #sync} does. */
    boolean isWaiting() {
        return isWaiting;
    }

    /** Why the values of some instances are not stored in both registries. */
    Map<InstanceKey, Sentence> refusals() {
        return refusals;
    }

    private static List<ClaimView> ephemeral(List<ClaimView> claims) {
        return claims.stream()
                .filter(claim -> claim.isNewest()
                        && !claim.isHiddenByVip()
                        && !claim.registration().instance().isPersistent())
                .toList();
    }

    private void sync(Source source, ClaimView claim, @Nullable Instance shown) throws IOException {
        Instance instance = claim.registration().instance();
        InstanceKey key = instance.key();
        boolean isHere = !MigrationMarks.isCopy(instance);
        if (shown == null) {
            if (isNewConnection && isHere && claim.override() != null) {
                track(key).merge.onLoss();
            }
            return;
        }
        Instance replica = null;
        if (MigrationMarks.isCopy(shown)) {
            replica = replicas.settled(key);
            if (!isHere || replica == null || !Objects.equals(instance, registeredBefore.get(key))) {
                // The source may still show an earlier registration.
                isWaiting |= isHere && !synchronizer.plan().getReadOnly();
                return;
            }
        } else if (!isHere) {
            originals.put(key, mark.remove(shown));
        }
        boolean isMoving = !isHere && synchronizer.isMoving(key);
        if (isMoving || tracked.containsKey(key) || mayHaveOverride(claim, shown, replica)) {
            merge(
                    source,
                    claim,
                    shown,
                    new InstanceSides(
                            isHere ? InstanceSides.fields(instance) : Map.of(),
                            OverrideFields.of(claim.drains()),
                            InstanceSides.fields(shown),
                            replica == null ? Map.of() : InstanceSides.fields(replica),
                            isMoving));
        } else {
            refusals.remove(key);
        }
    }

    private static boolean mayHaveOverride(ClaimView claim, Instance shown, @Nullable Instance replica) {
        return claim.override() != null
                || !claim.drains().isEmpty()
                || shown.metadata().containsKey(MigrationMarks.OVERRIDE)
                || (replica == null
                        ? !shown.isEnabled() || shown.weight() == 0
                        : !SourceReplicas.hasSameValues(shown, replica));
    }

    private Tracked track(InstanceKey key) {
        return tracked.computeIfAbsent(key, first -> new Tracked(mark, synchronizer.nowMs()));
    }

    private void merge(Source source, ClaimView claim, Instance shown, InstanceSides sides) throws IOException {
        Tracked one = track(shown.key());
        boolean hasArrived = one.replica.isEmpty() && !sides.hasOriginalThere();
        boolean hasLostValues = !one.replica.isEmpty()
                && sides.hasOriginalThere()
                && !source.reader().keepsOverrides();
        if (hasLostValues) {
            one.merge.onLoss();
        }
        if (hasArrived || hasLostValues || synchronizer.plan().getReadOnly()) {
            one.merge.onGap();
        }
        one.replica = sides.replica();
        one.seenMs = synchronizer.nowMs();
        one.merge.confirm(sides.shown());
        if (one.edits.isEmpty() && (one.merge.isConfirmed() || one.seenMs - one.editedMs >= SourceReplicas.SPREAD_MS)) {
            synchronizer.checkMayMerge();
            if (sides.shown().containsKey(OverrideMark.FIELD)) {
                localServices.checkDrainsKnown(claim);
            }
            InstanceKey key = localServices.storedKey(claim.registration());
            AttributedOverride stored = localServices.override(service, key);
            OverrideMerge.Result merged = one.merge.merge(stored, sides);
            store(key, stored, merged.override());
            one.merge.onStored(merged, sides);
            boolean mayEdit = !synchronizer.plan().getReadOnly()
                    && (sides.hasOriginalThere() || source.reader().keepsOverrides());
            List<OverrideEdit> edits = mayEdit ? new OverrideEdits(sides, merged).plan(mark) : List.of();
            one.merge.onSending(edits, sides.shown());
            one.edits.addAll(edits);
            one.edited = shown;
            if (edits.isEmpty()) {
                refusals.remove(shown.key());
            }
        }
        while (!one.edits.isEmpty()
                && (source.reader().isStandalone() || synchronizer.nowMs() - one.editedMs >= EDIT_PAUSE_MS)) {
            sendNext(source, one);
        }
        isWaiting |= !one.edits.isEmpty() || !one.merge.isConfirmed();
    }

    private void store(InstanceKey key, AttributedOverride stored, AttributedOverride next) {
        if (!next.equals(stored)) {
            localServices.copy(new DurableCommand.SwapOverride(service, key, stored, next));
            hasStored = true;
        }
    }

    private void sendNext(Source source, Tracked one) throws IOException {
        Instance shown = Objects.requireNonNull(one.edited);
        OverrideEdit edit = one.edits.remove();
        try {
            source.writer().edit(service, shown, edit);
            one.edited = edit.applyTo(shown);
        } catch (IOException | RegistryException failure) {
            one.edits.clear();
            throw failure;
        } finally {
            one.editedMs = synchronizer.nowMs();
        }
    }
}
