// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.EvictionRule;

/**
 * The settings of the connections to instances.
 *
 * @param probesPerSecond how many connections may begin in each second
 * @param maxOpen how many may be open at once
 * @param isLostAsked whether the server connects to the instances of lost clients
 * @param rule decides with the results of these connections
 */
public record CheckSettings(int probesPerSecond, int maxOpen, boolean isLostAsked, EvictionRule rule) {

    public static final CheckSettings DEFAULT = new CheckSettings(5_000, 1_000, true, EvictionRule.DEFAULT);
}
