// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceDiff;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import java.util.List;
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
     * An incomplete list for a subscriber that has one of an earlier epoch. It must keep missing instances, except for the
     * removed ones. Null if the protocol cannot express this; the subscriber then gets no list until it is complete.
     */
    default @Nullable Object incomplete(ServiceSnapshot snapshot, View view, List<InstanceKey> removed) {
        return null;
    }

    /** A diff, or null if this protocol only has full lists. */
    @Nullable
    Object diff(ServiceDiff diff);
}
