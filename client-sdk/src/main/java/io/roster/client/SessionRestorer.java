// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.internal.cache.LocalCache;
import io.roster.client.internal.config.ConfigSubscriptions;
import io.roster.client.internal.registration.Heartbeats;
import io.roster.client.internal.registration.Registrations;
import io.roster.client.internal.session.Calls;
import io.roster.client.internal.session.Session;
import io.roster.client.internal.session.SessionListener;
import io.roster.client.internal.subscription.Subscriptions;
import io.roster.proto.v1.ServerMessage;
import org.jspecify.annotations.Nullable;

/**
 * Makes each new session carry what the one before did. Loop only.
 *
 * @param heartbeats null if the client's instances live by its connection
 */
record SessionRestorer(
        Registrations registrations,
        Subscriptions subscriptions,
        ConfigSubscriptions configs,
        Calls calls,
        LocalCache cache,
        @Nullable Heartbeats heartbeats)
        implements SessionListener {

    /** Registrations come first, because other programs wait for them; calls come last, because they depend on both. */
    @Override
    public void onReady(Session session) {
        cache.onAccepted();
        registrations.restore(session);
        subscriptions.resume(session);
        configs.resume(session);
        calls.resend(session);
        if (heartbeats != null) {
            heartbeats.start(session);
        }
    }

    @Override
    public void onLost() {
        registrations.onLost();
        subscriptions.onLost();
        configs.onLost();
        calls.onLost();
        if (heartbeats != null) {
            heartbeats.onLost();
        }
    }

    @Override
    public void onDenied() {
        cache.onDenied();
        calls.onDenied();
        subscriptions.onDenied();
        configs.onDenied();
    }

    @Override
    public void onPush(ServerMessage push) {
        subscriptions.onPush(push);
    }
}
