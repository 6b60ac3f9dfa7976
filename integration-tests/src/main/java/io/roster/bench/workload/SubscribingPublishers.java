// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchClient;
import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.WireProtocol;
import java.util.ArrayList;
import java.util.List;

/** Clients that each register one instance and subscribe to its service. */
final class SubscribingPublishers {

    private SubscribingPublishers() {}

    /**
     * Registers all instances before the first subscription, so that the lists do not change after the subscribers
     * have received them.
     */
    static void registerAndSubscribe(ClientGroup group, List<BenchClient> clients, int clientsPerService) {
        WireProtocol wire = group.wire();
        List<byte[]> registrations = new ArrayList<>();
        List<byte[]> subscriptions = new ArrayList<>();
        for (int i = 0; i < clients.size(); i++) {
            String service = Names.leasedService(i / clientsPerService);
            registrations.add(wire.register(service, Address.of(i), Names.version(i)));
            subscriptions.add(wire.subscribe(service));
        }
        requestAll(group, clients, registrations);
        requestAll(group, clients, subscriptions);
        QuietPeriod.awaitFirstPushes(wire);
    }

    /** Sends one request for each client and waits for the replies. */
    static void requestAll(ClientGroup group, List<BenchClient> clients, List<byte[]> requests) {
        RequestStats stats = new RequestStats(group.wire());
        List<RequestSequence> sequences = requests.stream()
                .map(request -> RequestSequence.of(List.of(request)))
                .toList();
        group.runClosedLoop(clients, sequences, 1, stats);
        if (stats.refused() > 0) {
            throw new BenchException(stats.refused() + " of " + requests.size() + " requests were refused");
        }
    }
}
