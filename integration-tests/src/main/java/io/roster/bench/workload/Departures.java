// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchClient;
import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Lifetime;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.ServiceRef;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The operations of {@link TenfoldCase} in which clients go missing until the server removes them. Used by one thread. */
record Departures(TenfoldCase.Api api, int round) {

    private static final int DEPTH = 16;
    private static final int CLIENTS_PER_SERVICE = 10;
    private static final double POLL_SECONDS = 0.1;
    private static final int MAX_POLLS = 1_800;

    /** One client has many services at one address, which as many other services take while it is missing. */
    void ofServices(int count) {
        List<BenchClient> first = register(1, count, i -> request("old", i, Address.of(round)));
        reset(first);
        List<BenchClient> second = register(1, count, i -> request("new", i, Address.of(round)));
        awaitRemoval("old", count - 1);
        reset(second);
        awaitRemoval("new", count - 1);
    }

    /** One client has many addresses in one service. */
    void ofAddresses(int count) {
        reset(register(1, count, i -> request("addresses", 0, Address.of(i))));
        awaitRemoval("addresses", 0);
    }

    /** Many clients have one instance each. */
    void ofClients(int count) {
        reset(register(count, 1, i -> request("clients", i / CLIENTS_PER_SERVICE, Address.of(i))));
        awaitRemoval("clients", (count - 1) / CLIENTS_PER_SERVICE);
    }

    private byte[] request(String kind, int service, Address address) {
        return api.graceful().wire().register(name(kind, service), address, Names.version(round));
    }

    private String name(String kind, int service) {
        return kind + '-' + round + '-' + service;
    }

    private List<BenchClient> register(int clients, int each, IntFunction<byte[]> request) {
        ClientGroup group = api.graceful();
        List<BenchClient> connected = group.connect(clients, Lifetime.CONNECTION);
        List<RequestSequence> sequences = IntStream.range(0, clients)
                .mapToObj(client -> RequestSequence.of(IntStream.range(client * each, (client + 1) * each)
                        .mapToObj(request)
                        .toList()))
                .toList();
        RequestStats stats = new RequestStats(group.wire());
        group.runClosedLoop(connected, sequences, DEPTH, stats);
        if (stats.refused() > 0) {
            throw new BenchException(stats.refused() + " registrations were refused");
        }
        return connected;
    }

    private void reset(List<BenchClient> clients) {
        clients.forEach(BenchClient::reset);
        api.graceful().remove(clients);
    }

    private void awaitRemoval(String kind, int service) {
        ListInstancesRequest list = ListInstancesRequest.newBuilder()
                .setService(ServiceRef.newBuilder().setName(name(kind, service)))
                .build();
        for (int polls = 0; api.registry().listInstances(list).getInstancesCount() > 0; polls++) {
            if (polls == MAX_POLLS) {
                throw new BenchException("the instances of " + name(kind, service) + " were not removed");
            }
            api.graceful().stayIdle(POLL_SECONDS);
        }
    }
}
