// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MigrationMarks;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Knows what the replicas of one service were registered with in Nacos, and so which of them have an override there.
 * Used by one thread at a time.
 *
 * <p>Nacos drops an override a minute after any registration of its address has ended, also if another one remains.
 * Only a new registration cancels that, and the other servers of a cluster notice only one that differs. So an
 * overridden replica is registered again in place of its heartbeats, each time with a slightly different lease.
 */
final class OverriddenReplicas {
    private final Map<InstanceKey, Replica> replicas = new HashMap<>();

    private static final class Replica {
        Instance registered;
        long registeredMs;

        /** From then on, the source's list reflects the values of the registration. */
        long settledMs;

        boolean isSettled;
        boolean isOverridden;

        /** What the source listed when the replica was last compared; null if it did not. */
        @Nullable
        Instance shown;

        boolean wasDoubled;

        Replica(Instance registered, long nowMs) {
            this.registered = registered;
            this.registeredMs = nowMs;
            this.settledMs = nowMs;
        }
    }

    /** The registration that the source's list reflects; null if that is not known. */
    @Nullable
    Instance settled(InstanceKey key) {
        Replica replica = replicas.get(key);
        return replica != null && replica.isSettled ? replica.registered : null;
    }

    boolean knows(InstanceKey key) {
        return replicas.containsKey(key);
    }

    /** Whether a replica was last registered with these values. */
    boolean isRegistered(Instance copy) {
        Replica replica = replicas.get(copy.key());
        return replica != null && SourceReplicas.hasSameValues(replica.registered, copy);
    }

    /** A disabled replica does not show whether an override disables it too. */
    boolean mayBeOverridden(InstanceKey key) {
        Replica replica = replicas.get(key);
        return replica != null && (replica.isOverridden || !replica.registered.isEnabled());
    }

    /** Takes over a replica of an earlier run that the source shows as it is wanted. */
    void adopt(Instance shown, long nowMs) {
        replicas.computeIfAbsent(shown.key(), key -> new Replica(MigrationMarks.withoutOverrideMark(shown), nowMs));
    }

    /** @param wasListed whether the source's list may still show an earlier registration */
    void onRegistered(Instance copy, boolean wasListed, long nowMs) {
        boolean isSame = isRegistered(copy);
        Replica replica = replicas.computeIfAbsent(copy.key(), key -> new Replica(copy, nowMs));
        replica.registered = copy;
        replica.registeredMs = nowMs;
        if (!isSame) {
            replica.isSettled = false;
            replica.settledMs = nowMs + (wasListed ? SourceReplicas.SPREAD_MS : 0);
        }
    }

    void retain(Set<InstanceKey> wanted) {
        replicas.keySet().retainAll(wanted);
    }

    /**
     * Compares a replica that the source lists. Returns whether it must be registered again now: its original has just
     * left, or its override has changed.
     */
    boolean onListed(Instance shown, boolean isDoubled, long nowMs) {
        Replica replica = replicas.get(shown.key());
        if (replica == null) {
            return false;
        }
        boolean isSame = SourceReplicas.hasSameValues(shown, replica.registered);
        replica.isSettled |= isSame || nowMs >= replica.settledMs;
        if (!replica.isSettled) {
            return false;
        }
        boolean wasOverridden = replica.isOverridden;
        replica.isOverridden |= !isSame || shown.metadata().containsKey(MigrationMarks.OVERRIDE);
        boolean isChanged = replica.isOverridden != wasOverridden
                || replica.shown == null
                || !SourceReplicas.hasSameValues(shown, replica.shown)
                || (replica.wasDoubled && !isDoubled);
        replica.shown = shown;
        replica.wasDoubled = isDoubled;
        return isChanged && mayBeOverridden(shown.key());
    }

    /** Whether the source shows another lease than the one that was last registered. */
    boolean hasOtherLease(Instance shown) {
        Replica replica = replicas.get(shown.key());
        return replica != null
                && replica.isOverridden
                && !Objects.equals(
                        shown.metadata().get(Limits.DELETE_TIMEOUT),
                        replica.registered.metadata().get(Limits.DELETE_TIMEOUT));
    }

    /** Whether the last registration of a replica has had the time to show. */
    boolean isOverdue(InstanceKey key, long nowMs) {
        Replica replica = replicas.get(key);
        return replica != null && nowMs - replica.registeredMs >= SourceReplicas.SPREAD_MS;
    }
}
