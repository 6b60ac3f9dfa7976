// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.ServiceName;
import org.jspecify.annotations.Nullable;

/** A list that has taken an instance out of traffic, on its way to one subscriber. Confined to the push loop. */
final class ListDelivery {

    private static final Receipts.Receipt NEVER = () -> false;

    final ServiceName service;
    final long revision;
    final String clientId;
    final long sentMs;

    /** The characters of its strings. */
    final int length;

    /** -1 until the client confirms the list. */
    int confirmedAfterMs = -1;

    /** Null if the client was not asked for it, and when it has come. */
    Receipts.@Nullable Receipt receipt;

    /** The delivery to the same stream before this one that is not confirmed yet. */
    @Nullable
    ListDelivery earlier;

    ListDelivery(ServiceName service, long revision, String clientId, long sentMs) {
        this.service = service;
        this.revision = revision;
        this.clientId = clientId;
        this.sentMs = sentMs;
        this.length = service.length() + clientId.length();
    }

    /** Stops waiting for this delivery and the earlier ones. Their receipts would keep the stream in memory. */
    void giveUp() {
        ListDelivery next = this;
        while (next != null) {
            ListDelivery each = next;
            next = each.earlier;
            each.earlier = null;
            each.receipt = each.receipt == null ? null : NEVER;
        }
    }
}
