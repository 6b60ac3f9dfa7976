// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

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

    /** Ids of channels never leave the process. Netty would search for a hardware address, and warn if there is none. */
    private static final String MACHINE_ID = "02:00:00:00:00:01";

    private NettyProperties() {}

    /** Sets the properties that the command line of the JVM does not set. Must be called before Netty is used. */
    public static void set() {
        System.getProperties().putIfAbsent(PREFIX + "leakDetection.samplingInterval", LEAK_SAMPLING);
        System.getProperties().putIfAbsent(PREFIX + "jfr.enabled", RECORDS_EVENTS);
        System.getProperties().putIfAbsent(PREFIX + "machineId", MACHINE_ID);
    }
}
