// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.WireProtocol;
import java.net.InetSocketAddress;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Finds out when a server can write durable data. */
final class DurableProbe {

    private static final long INTERVAL_MS = 50;
    private static final int MAX_ATTEMPTS = 1_200;

    private DurableProbe() {}

    /** Waits until each server of a cluster has confirmed a write. */
    static void awaitAll(MeasuredServer server) {
        server.members().forEach(member -> await(server, member.address()));
    }

    /**
     * Waits until a server confirms a write. Each attempt has a client of its own and does not wait for the one before,
     * which may have gone to a leader that is dead.
     */
    static void await(MeasuredServer server, InetSocketAddress member) {
        WireProtocol wire = server.wire();
        CountDownLatch confirmed = new CountDownLatch(1);
        try (ClientGroup group = new ClientGroup(wire, member, server.loops(), 1)) {
            for (int i = 0; i < MAX_ATTEMPTS; i++) {
                BenchClient client = group.open();
                byte[] write = wire.publish("probe", Names.newVersion());
                group.request(
                        client,
                        wire.hello(Lifetime.CONNECTION),
                        () -> client.requestOrQueue(write, System.nanoTime(), (requester, sentNs, reply) -> {
                            if (wire.isSuccess(reply)) {
                                confirmed.countDown();
                            }
                        }));
                if (Uninterruptibles.awaitUninterruptibly(confirmed, INTERVAL_MS, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
        }
        throw new BenchException("none of " + MAX_ATTEMPTS + " durable writes was confirmed");
    }
}
