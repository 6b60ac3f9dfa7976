// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchClient;
import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.wire.Lifetime;
import java.util.ArrayList;
import java.util.List;

/** Connects the subscribers that a workload needs before the measurement. */
final class InitialSubscribers {

    private static final int STREAMS = 100;
    private static final int DEPTH = 16;

    private InitialSubscribers() {}

    /** Subscribes clients to every service. At least 100 streams share the subscriptions. */
    static void connect(ClientGroup group, int services, int subscribersEach) {
        if (subscribersEach == 0) {
            return;
        }
        int streams = Math.max(STREAMS, subscribersEach);
        List<BenchClient> clients = group.connect(streams, Lifetime.CONNECTION);
        List<List<byte[]>> requests = new ArrayList<>();
        clients.forEach(client -> requests.add(new ArrayList<>()));
        for (int subscription = 0; subscription < services * subscribersEach; subscription++) {
            String service = Names.service(subscription / subscribersEach);
            requests.get(subscription % streams).add(group.wire().subscribe(service));
        }
        RequestStats stats = new RequestStats(group.wire());
        group.runClosedLoop(clients, requests.stream().map(RequestSequence::of).toList(), DEPTH, stats);
        if (stats.refused() > 0) {
            throw new BenchException(stats.refused() + " subscriptions were refused");
        }
        QuietPeriod.awaitFirstPushes(group.wire());
    }
}
