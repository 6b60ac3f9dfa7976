// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

/**
 * The settings of the server about where calls go.
 *
 * @param deregistrationWaitMs how long the deregistrations of one client may wait for subscribers; 0: they do not wait
 */
public record TrafficSettings(long deregistrationWaitMs, Zones zones, AddressRules addresses) {

    public static final TrafficSettings NONE =
            new TrafficSettings(0, new Zones(NetworkMap.EMPTY), new AddressRules(NetworkMap.EMPTY));
}
