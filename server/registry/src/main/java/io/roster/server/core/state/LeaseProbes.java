// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.EvictionRule.Ports;
import java.util.function.Consumer;

/** Probes the instances whose heartbeats are missing. Called on the shard's loop; must not block. */
@FunctionalInterface
public interface LeaseProbes {

    /**
     * Starts a probe.
     *
     * @param done gets the result later
     * @return false if the instance is exempt from crash detection, or has never accepted a connection
     */
    boolean probe(Registration claim, Consumer<Ports> done);
}
