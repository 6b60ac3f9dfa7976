// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import io.roster.client.InstanceList;
import io.roster.client.ServiceListener;
import io.roster.client.ServiceName;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.SubscriptionKey;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Delivers the lists of a service to one listener. Changes that a slow listener misses are merged into its next event. */
final class ListenerMailbox extends Mailbox<InstanceList> {
    private final SubscriptionKey key;
    private final ServiceListener listener;
    /** The list of the last event. Only {@link #deliver} uses it; the lock that runs take in turn makes it visible. */
    private @Nullable InstanceList delivered;

    ListenerMailbox(SubscriptionKey key, ServiceListener listener, Executor executor, EventLoop loop) {
        super(key, listener, executor, loop);
        this.key = key;
        this.listener = listener;
    }

    ServiceListener listener() {
        return listener;
    }

    /** Whether its lists may have the instances of a service. They can be inherited from another namespace. */
    boolean mayList(ServiceName service) {
        return key.service().name().equals(service.name())
                && key.service().group().equals(service.group());
    }

    @Override
    protected void deliver(InstanceList list) {
        InstanceList before = delivered;
        if (before == null || !ListComparison.areEqual(before, list)) {
            delivered = list;
            listener.onChange(ListComparison.event(key, before, list));
        }
    }
}
