// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import org.jspecify.annotations.Nullable;

/** Finds out whether a client uses the lists that it was sent. Confined to the client's push loop. */
public interface Receipts {

    /** A client that cannot confirm lists. */
    Receipts NONE = (service, view) -> null;

    /** The confirmation of one list. */
    @FunctionalInterface
    interface Receipt {
        /** Whether the client has confirmed this list or a later one of the same service. */
        boolean isReceived();

        /** Whether the client has said that its application is still busy with a list of this service. */
        default boolean isDelayed() {
            return false;
        }
    }

    /**
     * The receipt for the last list of a subscription that was sent. May ask the client for it.
     *
     * @return null if the client cannot confirm lists
     */
    @Nullable
    Receipt forLast(ServiceName service, View view);

    /** Whether the client confirms each list by itself, so that {@link #forLast} costs no message. */
    default boolean isUnasked() {
        return true;
    }
}
