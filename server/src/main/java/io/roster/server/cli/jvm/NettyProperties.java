// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import java.util.Map;

/** Properties of Netty whose defaults do not suit the server. Stateless; thread: any. */
public final class NettyProperties {

    private static final String PREFIX = "io.grpc.netty.shaded.io.netty.";

    /**
     * Netty records where one of so many buffers is allocated, to find those that are never released. Its default, one of 128,
     * takes 3 % of the CPU time under load.
     */
    private static final String LEAK_SAMPLING = "10000";

    /** The events of Netty's memory pools would load the Flight Recorder at the first connection. This takes 80 ms. */
    private static final String RECORDS_EVENTS = "false";

    private static final Map<String, String> VALUES =
            Map.of("leakDetection.samplingInterval", LEAK_SAMPLING, "jfr.enabled", RECORDS_EVENTS);

    private NettyProperties() {}

    /** Sets the properties that the command line of the JVM does not set. Must be called before Netty is used. */
    public static void set() {
        VALUES.forEach((name, value) -> {
            if (System.getProperty(PREFIX + name) == null) {
                System.setProperty(PREFIX + name, value);
            }
        });
    }
}
