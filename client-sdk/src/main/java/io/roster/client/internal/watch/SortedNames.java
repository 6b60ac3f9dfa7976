// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.watch;

import io.roster.client.ServiceName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A sorted list of names, with changes that take effect together. Not thread-safe. */
final class SortedNames {
    /** Whether each changed name is in the next list. */
    private final Map<ServiceName, Boolean> changes = new TreeMap<>();

    private List<ServiceName> list = List.of();

    /** The names without the changes that were not applied yet. Immutable. */
    List<ServiceName> list() {
        return list;
    }

    void add(ServiceName name) {
        changes.put(name, true);
    }

    void remove(ServiceName name) {
        changes.put(name, false);
    }

    void discardChanges() {
        changes.clear();
    }

    /** Returns the new list. The names between the changes are copied as they are, without a comparison. */
    List<ServiceName> applyChanges() {
        List<ServiceName> next = new ArrayList<>(list.size() + changes.size());
        int copied = 0;
        for (Map.Entry<ServiceName, Boolean> change : changes.entrySet()) {
            int found = Collections.binarySearch(list, change.getKey());
            int place = found < 0 ? -found - 1 : found;
            next.addAll(list.subList(copied, place));
            if (change.getValue()) {
                next.add(change.getKey());
            }
            copied = found < 0 ? place : place + 1;
        }
        next.addAll(list.subList(copied, list.size()));
        changes.clear();
        list = List.copyOf(next);
        return list;
    }
}
