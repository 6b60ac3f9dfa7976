// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TableSize;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The services that an index has to read again. Some may have ended, so the set has a limit. Not thread-safe. */
final class NameSet {
    /** With more, an index saves little. */
    private static final TableSize SIZE = TableSize.of(20_000, 200);

    private final Set<ServiceName> names = new HashSet<>();
    private long bytes;

    /** Returns false if the set is full. The name is added all the same, for lookups that are under way. */
    boolean add(ServiceName name) {
        if (names.add(name)) {
            bytes += SIZE.bytesOf(name.length());
        }
        return bytes <= SIZE.maxBytes();
    }

    void remove(ServiceName name) {
        if (names.remove(name)) {
            bytes -= SIZE.bytesOf(name.length());
        }
    }

    boolean contains(ServiceName name) {
        return names.contains(name);
    }

    List<ServiceName> copy() {
        return List.copyOf(names);
    }
}
