// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.List;

/**
 * A change of a subscribed instance list, relative to the previous event of the same subscription and listener. In the
 * first event, all instances count as added. The lists {@code added}, {@code removed} and {@code changed} are empty if
 * only a {@linkplain InstanceList.Condition condition} of the list has changed.
 *
 * @param service the subscribed service, with its namespace
 * @param view the subscribed part of its list
 * @param added new instances
 * @param removed removed instances, with their last values
 * @param changed changed instances, with their new values
 * @param instances the list after the change
 */
public record ServiceEvent(
        ServiceName service,
        View view,
        List<Instance> added,
        List<Instance> removed,
        List<Instance> changed,
        InstanceList instances) {
    /** Creates an event with immutable copies of the lists. Applications need this only in their tests. */
    public ServiceEvent {
        added = List.copyOf(added);
        removed = List.copyOf(removed);
        changed = List.copyOf(changed);
    }

    /** Whether the list may be out of date; see {@link InstanceList#isStale}. */
    public boolean isStale() {
        return instances.isStale();
    }
}
