// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.Client;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.client.Reachability;
import io.roster.server.client.Reachability.Address;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects once to the instances of each new client. Only an address that has accepted a connection can show later that its
 * program has ended. A program may listen later than it registers, so there are three attempts. Thread: any.
 */
final class FirstConnections {

    private static final Logger log = LoggerFactory.getLogger(FirstConnections.class);

    /** The time until the next attempts while more clients are ready than the rate allows. */
    private static final long BUSY_MS = 50;

    /** The time until the next look at the clients that wait for their delay. */
    private static final long QUIET_MS = 250;

    private final EventLoop loop;
    private final CheckContext context;
    private final Registry registry;
    private final AddressDoctor doctor;

    /** Its rate is low: nothing is urgent, and a server may start with a million clients. */
    private final ProbeBudget rate;

    /** The clients that wait for their first, second and third attempt; confined to the loop. */
    private final List<DelayedClients> waiting =
            List.of(new DelayedClients(1_000), new DelayedClients(10_000), new DelayedClients(60_000));

    private boolean isRunning;

    FirstConnections(EventLoop loop, CheckContext context, Registry registry, ProbeBudget rate, AddressDoctor doctor) {
        this.doctor = doctor;
        this.loop = loop;
        this.context = context;
        this.registry = registry;
        this.rate = rate;
    }

    /** A client has registered an instance. */
    void onRegistered(Registration claim) {
        Client client = claim.client();
        Reachability known = client.reachability();
        if (known.state() == Reachability.State.TESTING
                || known.state() == Reachability.State.UNKNOWN
                || claim.instance().isPersistent()
                || (known.state() == Reachability.State.KNOWN && isCovered(known, claim))
                || (client instanceof IpPortBasedClient address && !address.isEphemeral())) {
            return;
        }
        if (client.startReachabilityTest()) {
            plan(client, 0);
        }
    }

    private static boolean isCovered(Reachability known, Registration claim) {
        InstanceKey key = claim.instance().key();
        return known.covers(key.ip(), claim.crashCheck().portOf(key));
    }

    private void plan(Client client, int attempt) {
        waiting.get(attempt).add(client, loop.nowMs());
        if (!isRunning) {
            isRunning = true;
            loop.after(QUIET_MS, this::connectWaiting);
        }
    }

    /** Makes the attempts that the rate allows now. One timer serves all clients, because there may be a million. */
    private void connectWaiting() {
        long nowMs = loop.nowMs();
        boolean isBusy = false;
        for (int attempt = 0; attempt < waiting.size(); attempt++) {
            DelayedClients clients = waiting.get(attempt);
            // An idle client needs no connection. If it used the rate, short-lived clients would make the queue grow.
            while (clients.isReady(nowMs) && (clients.isFirstIdle() || rate.reserveNow(nowMs))) {
                Client client = clients.remove();
                if (client != null) {
                    connectSafely(client, attempt);
                }
            }
            isBusy |= clients.isReady(nowMs);
        }
        isRunning = !waiting.stream().allMatch(DelayedClients::isEmpty);
        if (isRunning) {
            loop.after(isBusy ? BUSY_MS : QUIET_MS, this::connectWaiting);
        }
    }

    private void connectSafely(Client client, int attempt) {
        try {
            connect(client, attempt);
        } catch (RuntimeException failure) {
            log.error("could not probe the instances of {}; continuing with the other clients", client, failure);
        }
    }

    private void connect(Client client, int attempt) {
        if (attempt == 0) {
            doctor.compare(client);
        }
        Map<Address, HealthCheck> addresses =
                new ClientAddresses(client, registry.limits().checked()).present();
        if (addresses == null) {
            client.reachability(Reachability.State.UNKNOWN, Map.of());
            return;
        }
        if (addresses.isEmpty()) {
            client.reachability(Reachability.State.UNTESTED, Map.of());
            return;
        }
        AtomicInteger missing = new AtomicInteger(addresses.size());
        Map<Address, ProbeResult.Outcome> unanswered = new ConcurrentHashMap<>();
        Map<Address, Boolean> keepOpen = new ConcurrentHashMap<>();
        addresses.forEach((address, check) -> context.probeOnce(address.host(), address.port(), check, result -> {
            keepOpen.put(
                    address,
                    !result.isDropped() || client.reachability().accepted().getOrDefault(address, false));
            if (!result.isAnswered()) {
                unanswered.put(address, result.outcome());
            }
            if (missing.decrementAndGet() == 0) {
                onResults(client, attempt, keepOpen, unanswered.isEmpty());
                unanswered.values().removeIf(ProbeResult.Outcome.NOT_RUN::equals);
                var unused = doctor.onResults(client, unanswered.keySet(), attempt == 1);
            }
        }));
    }

    private void onResults(Client client, int attempt, Map<Address, Boolean> ports, boolean areReachable) {
        if (areReachable) {
            boolean isNews = !ports.equals(client.reachability().accepted());
            client.reachability(Reachability.State.KNOWN, Map.copyOf(ports));
            if (isNews) {
                registry.onClientChanged(client, /* isSaved= */ true);
            }
        } else if (attempt + 1 < waiting.size()) {
            loop.run(() -> plan(client, attempt + 1));
        } else {
            client.reachability(Reachability.State.UNKNOWN, Map.of());
        }
    }
}
