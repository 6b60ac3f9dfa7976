// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.Client;
import io.roster.server.client.ClientHosts;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.ServiceName;

/**
 * The time in which a client got the lists of a service as one and the same consumer. Times are on the wall clock.
 *
 * @param address the client's own address with its port
 * @param sinceMs when it got its first list, or {@link #NOT_YET}
 * @param untilMs when the subscription ended or its zone changed, or {@link #NOT_YET}
 * @param isBehind whether the newest list had not been sent
 */
public record SubscriptionPeriod(
        ServiceName service,
        String clientId,
        String address,
        ClientHosts hosts,
        String application,
        ListConsumer consumer,
        long sinceMs,
        long untilMs,
        boolean isBehind) {
    public static final long NOT_YET = Long.MAX_VALUE;

    static SubscriptionPeriod of(SubscriptionState state, long untilMs) {
        Client client = state.outbox().client();
        return new SubscriptionPeriod(
                state.feed().service(),
                client.id(),
                client.info().ownAddress(),
                client.info().hosts(),
                client.application(),
                state.outbox().consumer(state.view()),
                state.sinceMs,
                untilMs,
                state.sentRevision() < state.feed().latest().revision());
    }

    /** The characters of its strings. */
    int length() {
        return service.length()
                + clientId.length()
                + address.length()
                + application.length()
                + consumer.zone().length()
                + consumer.view().length();
    }

    public boolean contains(long atMs) {
        return sinceMs <= atMs && atMs < untilMs;
    }
}
