// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import java.util.List;

/**
 * What a server saves and replicates of an instance beside its registration.
 *
 * @param inTrafficSinceMs see {@link io.roster.server.core.model.InstanceFacts}
 * @param formerIps addresses that an earlier rule gave it, and that have an override or a drain
 */
public record TrafficRecord(long inTrafficSinceMs, List<String> formerIps) {
    public static final TrafficRecord NONE = new TrafficRecord(0, List.of());
}
