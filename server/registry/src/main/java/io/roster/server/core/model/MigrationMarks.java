// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The marks of an instance that a mirror has copied from another registry. They are metadata, so each registry can hold them.
 * Stateless.
 */
public final class MigrationMarks {
    /** The name of a migration among the clients of either side. */
    public static final String APP = "roster-move";

    /** Its value says where the instance is registered. A copy is never copied, and never hides a registration of a program. */
    public static final String MARK = "roster.copy";

    /** With the value true, consumers see the instance only while its service has no other healthy one. */
    public static final String RESERVE = "roster.reserve";

    /** In the source, it names the fields of an instance that an override or a drain in Roster has set. */
    public static final String OVERRIDE = "roster.override";

    /** A copy in another registry outlives a cut of ten minutes. */
    private static final long TIMEOUT_MS = 900_000;

    /** The keys that a replica has in addition to those of its original. */
    public static final Set<String> ADDED = Set.of(MARK, RESERVE, Limits.BEAT_TIMEOUT, Limits.DELETE_TIMEOUT);

    private MigrationMarks() {}

    public static boolean isCopy(Instance instance) {
        return instance.metadata().containsKey(MARK);
    }

    /** Whether it is a copy with this mark. */
    public static boolean isFrom(Instance instance, String origin) {
        return origin.equals(instance.metadata().get(MARK));
    }

    public static boolean isReserve(Instance instance) {
        return !instance.metadata().isEmpty()
                && "true".equals(instance.metadata().get(RESERVE));
    }

    /** An ephemeral copy. */
    public static Instance of(Instance original, String origin, boolean isReserve) {
        Map<String, String> metadata = new HashMap<>(original.metadata());
        metadata.put(MARK, origin);
        if (isReserve) {
            metadata.put(RESERVE, "true");
        }
        return new Instance(original.key(), original.weight(), original.isEnabled(), original.isHealthy(), metadata);
    }

    /** The same copy for a registry in which it needs heartbeats, with a lease that is longer by {@code extraMs}. */
    public static Instance withLongLease(Instance copy, long extraMs) {
        Map<String, String> metadata = new HashMap<>(copy.metadata());
        metadata.put(Limits.BEAT_TIMEOUT, Long.toString(TIMEOUT_MS));
        metadata.put(Limits.DELETE_TIMEOUT, Long.toString(TIMEOUT_MS + extraMs));
        return copy.withMetadata(metadata);
    }

    /** An instance of the source without the key {@link #OVERRIDE}. */
    public static Instance withoutOverrideMark(Instance instance) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        return metadata.remove(OVERRIDE) == null ? instance : instance.withMetadata(metadata);
    }

    /** What an instance has in common with its copies. */
    public static Instance plain(Instance instance) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.keySet().removeAll(ADDED);
        metadata.remove(OVERRIDE);
        return new Instance(instance.key(), instance.weight(), instance.isEnabled(), instance.isHealthy(), metadata);
    }

    /** Whether consumers see the reserve among these instances of a service. */
    public static boolean needsReserve(List<InstanceFacts> all) {
        return all.stream()
                .noneMatch(
                        each -> !isReserve(each.instance()) && each.effective().takesCalls());
    }
}
