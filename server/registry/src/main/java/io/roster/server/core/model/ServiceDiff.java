// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.List;

/**
 * The difference between an older revision of a service and a snapshot, through a view. Immutable; caches its
 * encodings.
 *
 * @param to the newer list
 * @param fromRevision the older revision
 * @param upserted instances that are new or have changed, sorted
 * @param removed keys that are no longer in the list, sorted; some may not have been in the older list either
 * @param derived the encodings
 */
public record ServiceDiff(
        ServiceSnapshot to,
        View view,
        long fromRevision,
        List<Instance> upserted,
        List<InstanceKey> removed,
        DerivedValues derived) {

    /**
     * Whether nothing differs. May be false although the lists are equal, because of the unknown keys in
     * {@code removed}.
     */
    public boolean isEmpty() {
        return upserted.isEmpty() && removed.isEmpty();
    }
}
