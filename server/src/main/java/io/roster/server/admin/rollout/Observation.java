// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListenerSession;
import io.roster.server.core.model.ServiceName;
import java.util.List;
import java.util.Set;

/**
 * What all members know about the listeners of a configuration, in its namespace and in those that inherit it. All
 * times are on the wall clocks of the members. Immutable.
 *
 * @param namespaces those that use the configuration now
 * @param listeners each session once
 * @param endings those of the last ten minutes of a running rollout, the oldest first
 * @param silent the members that did not answer, are stopping or have just started; their clients may be missing
 * @param starting those of the silent members that did answer, but are starting or stopping
 */
public record Observation(
        Set<String> namespaces,
        List<Listener> listeners,
        List<Ending> endings,
        List<String> silent,
        List<String> starting) {

    /**
     * A client that listens.
     *
     * @param isEligible false if a gray version or one of its own namespace takes precedence over the rollout
     * @param instances what it has registered in its namespace
     */
    public record Listener(
            ListenerIdentity client,
            ListenerSession session,
            boolean isEligible,
            Delivery delivery,
            List<Instance> instances) {}

    /**
     * A registered instance.
     *
     * @param address {@code ip:port}
     * @param application the name that its client has sent, else the one from the registration
     * @param isHealthy its own health, without drains and overrides
     */
    public record Instance(
            ServiceName service, String address, String application, boolean isHealthy, boolean isDrained) {}

    /**
     * A listener has stopped. Its session may have continued on another connection.
     *
     * @param delivery what it had at the end
     * @param kind ORDERLY also if its connection broke shortly after it had deregistered its instances
     */
    public record Ending(
            ListenerIdentity client, ListenerSession session, Delivery delivery, ListenerSession.End kind, long atMs) {}
}
