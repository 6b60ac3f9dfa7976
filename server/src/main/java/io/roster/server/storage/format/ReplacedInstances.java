// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import io.roster.proto.storage.v1.JournalEntry;
import io.roster.proto.storage.v1.JournalInstances;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ChangedInstances;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The instances that the journal entries read so far have replaced. A journal is read from its newest entry back to its
 * snapshot, so the first mention of an instance is its latest state, and only keys stay in memory. Used by one thread.
 */
public final class ReplacedInstances {
    private final Map<ServiceName, Set<InstanceKey>> keys = new HashMap<>();

    /** Begins the entry for some changes. The caller adds their records. */
    public static JournalEntry.Builder entry(List<ChangedInstances> changes) {
        JournalEntry.Builder entry = JournalEntry.newBuilder();
        for (ChangedInstances change : changes) {
            JournalInstances.Builder replaced = JournalInstances.newBuilder()
                    .setService(StoredMapper.name(change.present().name()));
            change.keys().forEach(key -> replaced.addKeys(StoredMapper.key(key)));
            entry.addReplaced(replaced);
        }
        return entry;
    }

    /** Call this after the records of the entry were read. */
    public void add(JournalEntry entry) {
        for (JournalInstances replaced : entry.getReplacedList()) {
            Set<InstanceKey> known =
                    keys.computeIfAbsent(StoredMapper.name(replaced.getService()), name -> new HashSet<>());
            replaced.getKeysList().forEach(key -> known.add(StoredMapper.key(key)));
        }
    }

    /** Leaves out the values that belong to replaced instances. */
    public <T> List<T> current(ServiceName service, List<T> values, Function<T, InstanceKey> keyOf) {
        Set<InstanceKey> replaced = keys.get(service);
        return replaced == null
                ? values
                : values.stream()
                        .filter(value -> !replaced.contains(keyOf.apply(value)))
                        .toList();
    }
}
