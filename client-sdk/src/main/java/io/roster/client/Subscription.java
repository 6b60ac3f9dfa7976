// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

/**
 * A subscription that one call of {@link ServiceRegistry#watch(ServiceName, View, ServiceListener)} or {@link
 * Configs#watch(ConfigName, ConfigListener)} has opened. Any thread may close it, also its own listener.
 */
public interface Subscription extends AutoCloseable {
    /**
     * Ends this subscription, and no other of the same listener. The listener may still receive one event. It does not wait for
     * the server, and also works on an interrupted thread. It has no effect if the subscription or the client is closed.
     *
     * @throws RosterException RESOURCE_EXHAUSTED if too many operations are waiting; the subscription then stays open
     */
    @Override
    void close();
}
