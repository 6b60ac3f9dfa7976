// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import io.roster.client.Instance;
import io.roster.client.InstanceList;
import io.roster.client.InstanceList.Condition;
import io.roster.client.View;
import io.roster.client.internal.session.InstanceKey;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.proto.v1.Diff;
import io.roster.proto.v1.Have;
import io.roster.proto.v1.Snapshot;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A list, built from a snapshot and the diffs after it and checked by their digests. During the startup grace of a new server,
 * instances of the list before that the new server does not have yet are kept beside its own. Loop only.
 */
final class ServiceView {
    /** No server has this epoch, so it treats a list from the local cache like one from before its restart. */
    private static final long CACHE_EPOCH = 1;

    private final View view;
    /** The instances that the server of this epoch had at this revision; the digest is theirs. */
    private Map<InstanceKey, Instance> current = new TreeMap<>();

    private long epoch;
    private long revision;
    private long digest;
    private Set<Condition> conditions = Set.of();
    private boolean hasList;
    /** Instances of an earlier epoch that are not in {@link #current}. */
    private final Map<InstanceKey, Instance> kept = new TreeMap<>();

    private long keptEpoch;

    ServiceView(View view) {
        this.view = view;
    }

    /** A list in the form of the local cache. Any thread. */
    static Snapshot toCache(InstanceList list) {
        return Snapshot.newBuilder()
                .addAllInstances(list.stream().map(ProtoMapper::message).toList())
                .setDigest(list.stream().mapToLong(Digest::of).sum())
                .setProtected(list.isProtected())
                .setSelfPreservation(list.isSelfPreserving())
                .build();
    }

    /** Starts with a list from the local cache; returns like {@link #apply(Snapshot)}. */
    boolean restore(Snapshot saved) {
        return apply(saved.toBuilder().setEpoch(CACHE_EPOCH).build());
    }

    /** Whether a snapshot has arrived. */
    boolean hasList() {
        return hasList;
    }

    /**
     * The revision from which to resume; null without a list. While instances of an earlier epoch are kept, it names that epoch,
     * so that the server replies with its full list and whether its startup grace has ended.
     */
    @Nullable
    Have have() {
        if (!hasList) {
            return null;
        }
        return kept.isEmpty()
                ? Have.newBuilder()
                        .setEpoch(epoch)
                        .setRevision(revision)
                        .setDigest(conditions.isEmpty() ? digest : 0)
                        .build()
                : Have.newBuilder().setEpoch(keptEpoch).build();
    }

    /** Whether the list has this revision of a server, or a later one. */
    boolean has(long ofEpoch, long atLeast) {
        return hasList && epoch == ofEpoch && revision >= atLeast;
    }

    /** Another server has the same list under this epoch and revision. */
    void continueFrom(Have same) {
        epoch = same.getEpoch();
        revision = same.getRevision();
    }

    /** Replaces the list. Returns false, without effect, if the snapshot does not match its digest. */
    boolean apply(Snapshot snapshot) {
        Map<InstanceKey, Instance> instances = new TreeMap<>();
        long sum = 0;
        for (var message : snapshot.getInstancesList()) {
            Instance instance = ProtoMapper.instance(message);
            if (instances.put(InstanceKey.of(instance), instance) == null) {
                sum += Digest.of(instance);
            }
        }
        if (sum != snapshot.getDigest()) {
            return false;
        }
        if (hasList && snapshot.getEpoch() != epoch) {
            kept.putAll(current);
            keptEpoch = epoch;
        }
        current = instances;
        epoch = snapshot.getEpoch();
        hasList = true;
        advance(
                snapshot.getRevision(),
                sum,
                ProtoMapper.conditions(snapshot.getProtected(), snapshot.getSelfPreservation()));
        snapshot.getRemovedList().forEach(key -> kept.remove(ProtoMapper.key(key)));
        if (!snapshot.getStartupGrace()) {
            kept.clear();
        }
        return true;
    }

    /** Changes the list. Returns false, without effect, if the diff starts from another list or does not match its digest. */
    boolean apply(Diff diff) {
        if (!follows(diff)) {
            return false;
        }
        Map<InstanceKey, @Nullable Instance> changes = new HashMap<>();
        diff.getRemovedList().forEach(key -> changes.put(ProtoMapper.key(key), null));
        for (var message : diff.getUpsertedList()) {
            Instance instance = ProtoMapper.instance(message);
            changes.put(InstanceKey.of(instance), instance);
        }
        long sum = digest;
        for (Map.Entry<InstanceKey, @Nullable Instance> change : changes.entrySet()) {
            sum += digest(change.getValue()) - digest(current.get(change.getKey()));
        }
        if (sum != diff.getDigest()) {
            return false;
        }
        changes.forEach(this::change);
        advance(diff.getToRevision(), sum, ProtoMapper.conditions(diff.getProtected(), diff.getSelfPreservation()));
        return true;
    }

    /**
     * The list, with the kept instances.
     *
     * @param isCurrent whether the server confirms it; otherwise, and while instances are kept, the list is stale
     */
    InstanceList list(boolean isCurrent) {
        Set<Condition> all = EnumSet.noneOf(Condition.class);
        all.addAll(conditions);
        if (!isCurrent || !kept.isEmpty()) {
            all.add(Condition.STALE);
        }
        if (kept.isEmpty()) {
            return new InstanceList(List.copyOf(current.values()), all);
        }
        Map<InstanceKey, Instance> instances = new TreeMap<>(current);
        instances.putAll(kept);
        // A server that still lacks the preferred instances sends the others.
        return new InstanceList(LocalView.matching(instances.values(), view), all);
    }

    /** A view of a part skips the revisions of changes outside of it, so its diffs may start later than the list ends. */
    private boolean follows(Diff diff) {
        boolean isWhole = view.equals(View.ALL);
        long gap = diff.getFromRevision() - revision;
        return hasList && diff.getEpoch() == epoch && (isWhole ? gap == 0 : gap >= 0);
    }

    private void change(InstanceKey key, @Nullable Instance instance) {
        if (instance == null) {
            current.remove(key);
            kept.remove(key);
        } else {
            current.put(key, instance);
        }
    }

    private void advance(long newRevision, long newDigest, Set<Condition> newConditions) {
        revision = newRevision;
        digest = newDigest;
        conditions = newConditions;
        kept.keySet().removeAll(current.keySet());
    }

    private static long digest(@Nullable Instance instance) {
        return instance == null ? 0 : Digest.of(instance);
    }
}
