// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.watch;

import io.roster.client.ServiceName;
import io.roster.client.ServiceNamesEvent;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.subscription.Mailbox;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Delivers sorted lists of names to one listener. A slow listener gets the missed changes in its next event. */
final class ServiceNamesMailbox extends Mailbox<List<ServiceName>> {
    private final Consumer<ServiceNamesEvent> listener;

    /** The list of the last event. Only {@link #deliver} uses it; the lock that runs take in turn makes it visible. */
    private @Nullable List<ServiceName> delivered;

    ServiceNamesMailbox(WatchedGroup group, Consumer<ServiceNamesEvent> listener, Executor executor, EventLoop loop) {
        super(group, listener, executor, loop);
        this.listener = listener;
    }

    @Override
    protected void deliver(List<ServiceName> names) {
        boolean isFirst = delivered == null;
        ServiceNamesEvent event = event(Objects.requireNonNullElse(delivered, List.of()), names);
        delivered = names;
        if (isFirst || !event.added().isEmpty() || !event.removed().isEmpty()) {
            listener.accept(event);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Successive lists share their unchanged names.
    private static ServiceNamesEvent event(List<ServiceName> before, List<ServiceName> after) {
        List<ServiceName> added = new ArrayList<>();
        List<ServiceName> removed = new ArrayList<>();
        int old = 0;
        int next = 0;
        while (old < before.size() && next < after.size()) {
            ServiceName was = before.get(old);
            ServiceName is = after.get(next);
            int order = was == is ? 0 : was.compareTo(is);
            if (order < 0) {
                removed.add(was);
            } else if (order > 0) {
                added.add(is);
            }
            old += order <= 0 ? 1 : 0;
            next += order >= 0 ? 1 : 0;
        }
        removed.addAll(before.subList(old, before.size()));
        added.addAll(after.subList(next, after.size()));
        return new ServiceNamesEvent(added, removed, after);
    }
}
