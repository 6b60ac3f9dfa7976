// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.Client;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;

/**
 * One subscription as operators see it.
 *
 * @param sentRevision the last revision that was sent, 0 if none was
 * @param isPending whether a newer list waits until the client reads
 */
public record SubscriptionView(Client client, ServiceName service, View view, long sentRevision, boolean isPending) {

    static SubscriptionView of(SubscriptionState state) {
        return new SubscriptionView(
                state.outbox().client(),
                state.feed().service(),
                state.view(),
                Math.max(0, state.sentRevision()),
                state.isQueued);
    }
}
