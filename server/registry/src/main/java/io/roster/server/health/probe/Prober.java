// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.core.model.HealthCheck;
import java.util.function.Consumer;

/** Connects to instances. Thread: any; does not block. */
@FunctionalInterface
public interface Prober {

    /** How the connection of a probe ends. */
    enum Closing {
        /** For probes that are not repeated without end. Some applications log each reset with a stack trace. */
        NORMAL,
        /** For regular checks, each of which would otherwise leave a socket in the state TIME_WAIT for a minute. */
        RESET
    }

    /**
     * Connects to an address once, within the timeout of the check.
     *
     * @param host an IP address or a host name
     * @param done gets the result once, on any thread
     */
    void probe(String host, int port, HealthCheck check, Closing closing, Consumer<ProbeResult> done);
}
