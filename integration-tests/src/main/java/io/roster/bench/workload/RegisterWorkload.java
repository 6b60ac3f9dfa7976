// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.process.Allocations;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Measurement;
import io.roster.bench.result.Round;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.WireProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Registers new instances. The instances of each client are spread over the services. They are deregistered after
 * each pass; that time is not measured.
 */
final class RegisterWorkload implements Workload {

    private static final int INSTANCES = 100_000;
    private static final int SERVICES = 1_000;
    private static final int CLEANING_DEPTH = 16;

    @Override
    public String name() {
        return "register";
    }

    /** The average length while the services are filled: subscribers without diffs receive whole lists. */
    @Override
    public int listLength(Plan plan) {
        int average = plan.instances(INSTANCES) / plan.services(SERVICES) / 2;
        return hasSubscribers(plan) ? Math.max(1, Math.min(average, InitialInstances.BATCH)) : 1;
    }

    @Override
    public boolean hasSubscribers(Plan plan) {
        return plan.subscribers(0) > 0;
    }

    @Override
    public Trial prepare(MeasuredServer server, Plan plan) {
        return prepare(server, plan, plan.seconds(2));
    }

    /**
     * Prepares the rounds.
     *
     * @param seconds a round repeats its pass until it has taken this time
     */
    static Trial prepare(MeasuredServer server, Plan plan, double seconds) {
        ClientGroup group = server.newClientGroup();
        WireProtocol wire = group.wire();
        int clientCount = plan.clients(100);
        int services = plan.services(SERVICES);
        int each = Math.max(1, plan.instances(INSTANCES) / clientCount);
        int depth = plan.depth(16, group.wire());
        int rate = plan.rate(0);
        int subscribers = plan.subscribers(0);
        List<BenchClient> clients = group.connect(clientCount, Lifetime.CONNECTION);
        IntFunction<Requests> requests = pass -> Requests.of(wire, clientCount, each, services, pass);
        Requests first = requests.apply(0);
        InitialSubscribers.connect(group, services, subscribers);
        return new RegisterTrial(
                server,
                group,
                clients,
                plan.hasNewNames() ? requests : pass -> first,
                depth,
                rate,
                seconds,
                plan.measuresAllocations());
    }

    /** The requests of one pass, by client. */
    private record Requests(List<List<byte[]>> registrations, List<List<byte[]>> removals) {

        /**
         * Encodes the requests.
         *
         * @param pass the names of each pass differ from those of all others
         */
        static Requests of(WireProtocol wire, int clients, int each, int services, int pass) {
            List<List<byte[]>> registrations = new ArrayList<>();
            List<List<byte[]>> removals = new ArrayList<>();
            for (int client = 0; client < clients; client++) {
                List<byte[]> registering = new ArrayList<>(each);
                List<byte[]> removing = new ArrayList<>(each);
                for (int i = 0; i < each; i++) {
                    String service = Names.service(pass * services + (client * 7 + i) % services);
                    Address address = Address.of((pass * clients + client) * each + i);
                    registering.add(wire.register(service, address, Names.version(i)));
                    removing.add(wire.deregister(service, address));
                }
                registrations.add(registering);
                removals.add(removing);
            }
            return new Requests(registrations, removals);
        }
    }

    private static final class RegisterTrial implements Trial {

        private final MeasuredServer server;
        private final ClientGroup group;
        private final List<BenchClient> clients;
        private final IntFunction<Requests> requests;
        private final int depth;
        private final int rate;
        private final double seconds;
        private final boolean measuresAllocations;
        private int pass;

        /**
         * @param requests the requests of each pass, by its number
         */
        RegisterTrial(
                MeasuredServer server,
                ClientGroup group,
                List<BenchClient> clients,
                IntFunction<Requests> requests,
                int depth,
                int rate,
                double seconds,
                boolean measuresAllocations) {
            this.server = server;
            this.group = group;
            this.clients = clients;
            this.requests = requests;
            this.depth = depth;
            this.rate = rate;
            this.seconds = seconds;
            this.measuresAllocations = measuresAllocations;
        }

        @Override
        public Round run() {
            RequestStats stats = new RequestStats(group.wire());
            Measurement measurement = server.measurement(group);
            long bytes = 0;
            do {
                Requests next = requests.apply(pass++);
                bytes -= allocated();
                measurement.start();
                if (rate > 0) {
                    group.runOpenLoop(clients, sequences(next.registrations()), rate, stats);
                } else {
                    group.runClosedLoop(clients, sequences(next.registrations()), depth, stats);
                }
                measurement.stop();
                bytes += allocated();
                group.runClosedLoop(
                        clients, sequences(next.removals()), CLEANING_DEPTH, new RequestStats(group.wire()));
            } while (measurement.seconds() < seconds);
            Round round = measurement.round(stats);
            return measuresAllocations
                    ? round.with(Figure.ALLOCATED_PER_OPERATION, (double) bytes / stats.succeeded())
                    : round;
        }

        private long allocated() {
            return measuresAllocations ? Allocations.of(server.pid()) : 0;
        }

        private static List<RequestSequence> sequences(List<List<byte[]>> requests) {
            return requests.stream().map(RequestSequence::of).toList();
        }

        @Override
        public void close() {
            group.close();
        }
    }
}
