// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.wire.WireProtocol;

/** A kind of load and what is measured under it. */
public interface Workload {

    /** The name on the command line. */
    String name();

    /** Connects clients and prepares the server for the first round. */
    Trial prepare(MeasuredServer server, Plan plan);

    /** The number of instances in the lists that the workload queries. */
    default int listLength(Plan plan) {
        return 1;
    }

    /** The number of instances in the list whose responses the ceiling server gets. */
    default int recordedListLength(Plan plan, WireProtocol wire) {
        return listLength(plan);
    }

    /** Whether the workload supports a protocol. */
    default boolean runsOver(WireProtocol wire) {
        return wire.hasPushes() || !hasPushes();
    }

    /** Whether the harness must start the server itself. */
    default boolean needsLauncher() {
        return false;
    }

    /** Whether the workload needs a cluster: --nodes. */
    default boolean needsCluster() {
        return false;
    }

    /** Whether the workload needs pushes. */
    default boolean hasPushes() {
        return false;
    }

    /** Whether clients are subscribed to the services in which the workload registers instances. */
    default boolean hasSubscribers(Plan plan) {
        return hasPushes();
    }

    /** Whether the workload can be compared with the ceiling server. */
    default boolean hasCeiling() {
        return true;
    }

    /** Whether its clients are {@link NacosApplications}. */
    default boolean hasNacosApplications() {
        return false;
    }

    /** Whether subscribers resume with lists that they already have. */
    default boolean isResuming() {
        return false;
    }

    /**
     * Whether the workload needs the whole machine: two servers then run one after the other instead of in
     * alternating rounds.
     */
    default boolean isExclusive() {
        return false;
    }

    /** The default number of measured rounds. */
    default int rounds() {
        return 5;
    }

    /** The default number of rounds before the measured ones. */
    default int warmup(Plan plan) {
        return 3;
    }
}
