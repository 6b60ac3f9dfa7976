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
 * @param silent the members that did not answer
 * @param unsettled the members whose clients may be missing through no fault of their own: those that are starting,
 *     stopping or stale, and silent ones that may still run
 */
public record Observation(
        Set<String> namespaces,
        List<Listener> listeners,
        List<Ending> endings,
        List<String> silent,
        List<String> unsettled) {

    /**
     * A client that listens.
     *
     * @param isEligible false if a gray version or one of its own namespace takes precedence over the rollout
     * @param isWithoutSecrets whether sealed values are not decrypted for it
     */
    public record Listener(
            ListenerIdentity client,
            ListenerSession session,
            boolean isEligible,
            boolean isWithoutSecrets,
            Delivery delivery,
            Registrations registrations) {

        public List<Instance> instances() {
            return registrations.instances();
        }
    }

    /**
     * A registered instance.
     *
     * @param address {@code ip:port}
     * @param application the name that its client has sent, else the one from the registration
     * @param isHealthy its own health, without drains and overrides
     * @param isDrained whether it gets no calls on purpose: it is drained, disabled or has the weight 0
     */
    public record Instance(
            ServiceName service, String address, String application, boolean isHealthy, boolean isDrained) {}

    /**
     * A listener has stopped. Its session may have continued on another connection.
     *
     * @param delivery what it had at the end
     * @param kind ORDERLY also if its connection broke shortly after it had deregistered its instances, or while they were drained
     */
    public record Ending(
            ListenerIdentity client, ListenerSession session, Delivery delivery, ListenerSession.End kind, long atMs) {}
}
