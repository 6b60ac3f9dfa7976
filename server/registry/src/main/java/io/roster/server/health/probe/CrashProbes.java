// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.Client;
import io.roster.server.client.EvictionRule.Ports;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.client.Reachability.Address;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.loop.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Connects to the ports of missing clients, at a limited rate because all clients may be missing at once. Thread: any;
 * the queue is confined to the loop.
 */
final class CrashProbes {

    /** A probe takes a second at most, so this also limits the open connections. */
    private static final int MOST_PER_SECOND = 1_000;

    /** An overloaded application may drop single connections. A proxy without its application drops all. */
    private static final int DROP_RETRIES = 2;

    private static final long DROP_RETRY_MS = 500;

    private final EventLoop loop;
    private final CheckContext context;
    private final int perSecond;

    /** The callers of each waiting or running probe. The leases of one application in many services share one. */
    private final Map<Target, List<Consumer<Ports>>> callers = new HashMap<>();

    private final Queue<Target> waiting = new ArrayDeque<>();
    private int startedInSecond;

    private record Target(Client client, Map<Address, HealthCheck> ports) {}

    CrashProbes(EventLoop loop, CheckContext context, CheckSettings settings) {
        this.loop = loop;
        this.context = context;
        this.perSecond = Math.min(MOST_PER_SECOND, Math.min(settings.probesPerSecond(), settings.maxOpen()));
    }

    /** Probes some ports of a client, and passes the result on in a later task of the loop. */
    void probe(Client client, Map<Address, HealthCheck> ports, Consumer<Ports> done) {
        Target target = new Target(client, ports);
        loop.execute(() -> {
            List<Consumer<Ports>> all = callers.computeIfAbsent(target, first -> new ArrayList<>(1));
            all.add(done);
            if (all.size() == 1) {
                waiting.add(target);
                startWaiting();
            }
        });
    }

    private void startWaiting() {
        while (startedInSecond < perSecond && !waiting.isEmpty()) {
            Target target = waiting.remove();
            Client client = target.client();
            if (client.registrationCount() == 0
                    || (client.absence() == null && !(client instanceof IpPortBasedClient))) {
                // It has moved or returned meanwhile.
                finish(target, List.of(Ports.UNKNOWN));
            } else {
                start(target);
            }
        }
    }

    private void start(Target target) {
        if (startedInSecond == 0) {
            loop.after(1_000, () -> {
                startedInSecond = 0;
                startWaiting();
            });
        }
        startedInSecond += target.ports().size();
        List<Ports> results = new ArrayList<>();
        Consumer<Ports> collect = result -> loop.execute(() -> {
            results.add(result);
            if (results.size() == target.ports().size()) {
                finish(target, results);
            }
        });
        target.ports().forEach((port, check) -> connect(target.client(), port, check, DROP_RETRIES, collect));
    }

    private void connect(Client client, Address port, HealthCheck check, int retries, Consumer<Ports> done) {
        context.probeOnce(port.host(), port.port(), check, result -> {
            Map<Address, Boolean> before = client.reachability().accepted();
            if (result.outcome() == ProbeResult.Outcome.REFUSED) {
                // A firewall may refuse this server only.
                Ports refusal = before.containsKey(port) ? Ports.REFUSE : Ports.UNKNOWN;
                InstanceKey instance = new InstanceKey(port.host(), port.port(), InstanceKey.DEFAULT_CLUSTER);
                context.peers()
                        .confirm(
                                instance,
                                HealthCheck.TCP,
                                second -> done.accept(second.isAnswered() ? Ports.ACCEPT : refusal));
            } else if (!result.isDropped() || !before.getOrDefault(port, false)) {
                done.accept(result.isAnswered() ? Ports.ACCEPT : Ports.UNKNOWN);
            } else if (retries > 0) {
                loop.after(DROP_RETRY_MS, () -> connect(client, port, check, retries - 1, done));
            } else {
                // It is no proof of a crash, because an application at its connection limit does the same.
                done.accept(Ports.UNKNOWN);
            }
        });
    }

    private void finish(Target target, List<Ports> results) {
        Ports withoutOpenPort = results.contains(Ports.UNKNOWN) ? Ports.UNKNOWN : Ports.REFUSE;
        Ports all = results.contains(Ports.ACCEPT) ? Ports.ACCEPT : withoutOpenPort;
        Objects.requireNonNull(callers.remove(target)).forEach(caller -> caller.accept(all));
    }
}
