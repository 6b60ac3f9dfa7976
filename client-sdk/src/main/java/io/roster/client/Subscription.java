// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

/**
 * A closeable subscription, returned by {@link ServiceRegistry#watch(ServiceName, View, ServiceListener)} and
 * {@link Configs#watch(ConfigName, ConfigListener)}. Any thread may close it, even from within its listener.
 */
public interface Subscription extends AutoCloseable {
    /**
     * Ends this subscription; other subscriptions of the same listener continue. The listener may still receive one
     * event. This method does not wait for the server, and also works on an interrupted thread. It has no effect if the
     * subscription or the client is closed.
     *
     * @throws RosterException RESOURCE_EXHAUSTED if too many operations are waiting; the subscription then stays open
     */
    @Override
    void close();
}
