// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.wire.WireProtocol;
import java.util.List;
import java.util.Optional;

/** All workloads, in the order in which {@code all} runs them. */
public final class Workloads {

    private static final List<Workload> ALL = List.of(
            new RegisterWorkload(),
            new HeartbeatWorkload(),
            new QueryWorkload(),
            new FanoutWorkload(/* hasViews= */ false),
            new FanoutWorkload(/* hasViews= */ true),
            new ChurnWorkload(),
            new DeregisterWorkload(),
            FreshWorkload.churn(),
            FreshWorkload.register(),
            new IdleWorkload(),
            DisconnectWorkload.kill(),
            DisconnectWorkload.freeze(),
            new ReconnectWorkload(),
            new RollingWorkload(),
            new StartupWorkload(),
            new RestartWorkload(RestartWorkload.Data.SAVED),
            new RestartWorkload(RestartWorkload.Data.PERSISTENT),
            new RestartWorkload(RestartWorkload.Data.CONFIGURATIONS),
            DurableWorkload.INSTANCES,
            new ConfigsWorkload(),
            new ConfigReadsWorkload(),
            DurableWorkload.CONFIGURATIONS,
            new PollsWorkload(),
            new ChecksWorkload(),
            new MillionWorkload(),
            new FailoverWorkload(),
            new DurableFailoverWorkload(),
            new JoinWorkload(),
            new OutageWorkload(/* isWarm= */ false),
            new OutageWorkload(/* isWarm= */ true));

    private Workloads() {}

    public static List<Workload> all() {
        return ALL;
    }

    /**
     * The workloads that support a protocol.
     *
     * @param launched whether the harness starts the server itself
     * @param isCluster whether there are several servers
     */
    public static List<Workload> over(WireProtocol wire, boolean launched, boolean isCluster) {
        return ALL.stream()
                .filter(workload -> workload.runsOver(wire))
                .filter(workload -> launched || !workload.needsLauncher())
                .filter(workload -> isCluster || !workload.needsCluster())
                .toList();
    }

    public static Optional<Workload> named(String name) {
        return ALL.stream().filter(workload -> workload.name().equals(name)).findFirst();
    }
}
