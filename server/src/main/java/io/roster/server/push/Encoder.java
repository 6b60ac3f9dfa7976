// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.ServiceDiff;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import org.jspecify.annotations.Nullable;

/**
 * Encodes lists and diffs for one protocol. The results are shared by all streams of the protocol and must be
 * immutable. Stateless; thread: any.
 */
public interface Encoder {

    PushProtocol protocol();

    /** The full list that a view selects. */
    Object full(ServiceSnapshot snapshot, View view);

    /**
     * The full list for a subscriber that has a list of an earlier epoch, during startup grace: it must keep instances that are
     * missing. Null if the protocol cannot express this; the subscriber then gets no list until startup grace ends.
     */
    default @Nullable Object fullDuringStartupGrace(ServiceSnapshot snapshot, View view) {
        return null;
    }

    /** A diff, or null if this protocol only has full lists. */
    @Nullable
    Object diff(ServiceDiff diff);
}
