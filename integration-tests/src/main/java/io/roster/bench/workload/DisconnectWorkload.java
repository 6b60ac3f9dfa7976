// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.convergence.CheckedSubscribers;
import io.roster.bench.convergence.Violations;
import io.roster.bench.load.ClientGroup;
import java.util.stream.IntStream;

/**
 * Measures how soon subscribers see that clients have disappeared. Another client keeps instances in the same
 * services, so that the server sends changes and not empty lists.
 */
final class DisconnectWorkload implements Workload {

    private static final int SERVICES = 10;
    private static final int STAYING = 10;

    private final String name;
    private final int clients;
    private final int warmup;
    private final int rounds;
    private final Disconnect disconnect;

    private DisconnectWorkload(String name, int clients, int warmup, int rounds, Disconnect disconnect) {
        this.name = name;
        this.clients = clients;
        this.warmup = warmup;
        this.rounds = rounds;
        this.disconnect = disconnect;
    }

    /** Connections are reset. A round is short, so it takes many of them until both processes are compiled. */
    static Workload kill() {
        return new DisconnectWorkload("kill", 100, 60, 15, Disconnect.RESET);
    }

    /** Connections stay open, but the clients send nothing more. */
    static Workload freeze() {
        return new DisconnectWorkload("freeze", 20, 0, 1, Disconnect.SILENCE);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean hasPushes() {
        return true;
    }

    @Override
    public boolean hasCeiling() {
        return false;
    }

    @Override
    public int rounds() {
        return rounds;
    }

    @Override
    public int warmup(Plan plan) {
        return warmup;
    }

    @Override
    public Trial prepare(MeasuredServer server, Plan plan) {
        ClientGroup group = server.newClientGroup();
        int services = plan.services(SERVICES);
        int subscribers = plan.subscribers(10);
        InitialInstances.register(group, services, STAYING);
        Violations violations = new Violations();
        DepartureTimer departures = new DepartureTimer(group.wire(), violations);
        CheckedSubscribers.connect(
                group,
                IntStream.range(0, services).mapToObj(Names::service).toList(),
                subscribers,
                subscribers,
                violations,
                departures::listenerFor);
        QuietPeriod.awaitFirstPushes(group.wire());
        return new DisconnectTrial(
                server,
                group,
                departures,
                disconnect,
                new DisconnectTrial.Size(plan.clients(clients), services, subscribers, services * STAYING));
    }
}
