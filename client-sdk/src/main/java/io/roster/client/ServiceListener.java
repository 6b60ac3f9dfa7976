// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

/**
 * Receives the changes of a service's list. It runs on the
 * {@linkplain RosterClientBuilder#listenerExecutor listener executor}. The events of one subscription arrive one at a
 * time and in order; a listener of several subscriptions may receive their events at the same time, on several threads.
 *
 * <p>If a listener throws, the client logs the exception and continues with the next event; if it is slow, changes are
 * merged into fewer events. It may block and may call the client. With the default executor, blocking delays only its
 * own events. The client logs a warning when one call takes longer than 5 s.
 *
 * <p>The client confirms a list to the server when all listeners of that service have returned with it. A provider's
 * graceful shutdown and a drain wait for that, so stop using a removed instance before you return.
 */
@FunctionalInterface
public interface ServiceListener {
    /** Called with the current list after subscribing, and then whenever the list or one of its conditions changes. */
    void onChange(ServiceEvent event);
}
