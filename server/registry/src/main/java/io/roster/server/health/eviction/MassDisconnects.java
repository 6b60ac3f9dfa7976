// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.eviction;

import io.roster.server.client.Client;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which clients went missing in a mass disconnect: together with other processes, and with most instances of a
 * service. A client remains part of its mass disconnect when the others return. Confined to one loop.
 */
final class MassDisconnects {

    /** Connections that have gone silent together are noticed within 12 s. The rest is for a busy server. */
    static final long TOGETHER_MS = 15_000;

    /** The timeout of a ping. Until then, a second one would show nothing new. */
    private static final long PING_MS = 3_000;

    private static final Logger log = LoggerFactory.getLogger(MassDisconnects.class);

    private final Registry registry;
    private final Queue<Entry> recent = new ArrayDeque<>();
    private final Map<ServiceName, Losses> services = new HashMap<>();

    /** The number of recently missing clients of each process. */
    private final Map<String, Integer> processes = new HashMap<>();

    /** When a client last went missing while another process was missing. */
    private long severalAtMs = Long.MIN_VALUE;

    private long nextWarningMs = Long.MIN_VALUE;

    /** The recent losses of one service. */
    private static final class Losses {

        int size;
        int missing;
        long mostAtMs = Long.MIN_VALUE;
        long nextPingMs = Long.MIN_VALUE;
    }

    MassDisconnects(Registry registry) {
        this.registry = registry;
    }

    /** Counts a client as missing from now on. */
    Entry add(Client client, long nowMs) {
        List<Registration> listed = Registration.of(client).stream()
                .filter(claim -> !claim.wasReplaced() && isListed(claim))
                .toList();
        Entry entry = new Entry(client.process(), listed, nowMs);
        if (listed.isEmpty()) {
            return entry;
        }
        recent.add(entry);
        processes.merge(entry.process, 1, Integer::sum);
        if (processes.size() > 1) {
            severalAtMs = nowMs;
        }
        for (Registration claim : listed) {
            Losses losses = services.computeIfAbsent(claim.service(), first -> new Losses());
            losses.size = Math.max(
                    losses.size, registry.snapshot(claim.service()).all().total());
            losses.missing++;
            if (Math.min(losses.missing, losses.size)
                    > registry.limits().selfPreservation().share() * losses.size) {
                losses.mostAtMs = nowMs;
            }
        }
        return entry;
    }

    private static void ping(Registration claim) {
        if (claim.client() instanceof ConnectionBasedClient stream) {
            stream.connection().ping();
        }
    }

    private boolean isListed(Registration claim) {
        return registry.snapshot(claim.service()).find(claim.instance().key()) != null;
    }

    /** Takes the entries that are too old to count any longer, so that the caller can remove them in slices. */
    List<Entry> takeOld(long nowMs) {
        List<Entry> old = new ArrayList<>();
        while (!recent.isEmpty() && nowMs - recent.element().sinceMs > TOGETHER_MS) {
            old.add(recent.remove());
        }
        return old;
    }

    /** Warns that a mass disconnect keeps a client listed, once for each mass disconnect. */
    void warn(long keepMs, long nowMs) {
        if (nowMs >= nextWarningMs) {
            nextWarningMs = nowMs + keepMs + TOGETHER_MS;
            log.warn(
                    "several clients went missing together, but their ports accept connections: their instances stay listed"
                            + " for up to {} ms. Check the network and the proxies between them and this server",
                    keepMs);
        }
    }

    /** One missing client. */
    final class Entry {

        private final String process;
        private final long sinceMs;
        private List<Registration> counted;
        private boolean isMassDisconnect;

        private Entry(String process, List<Registration> counted, long sinceMs) {
            this.process = process;
            this.counted = counted;
            this.sinceMs = sinceMs;
        }

        boolean isMassDisconnect() {
            isMassDisconnect = isMassDisconnect
                    || (severalAtMs >= sinceMs
                            && counted.stream().anyMatch(claim -> losses(claim).mostAtMs >= sinceMs));
            return isMassDisconnect;
        }

        /**
         * Finds out now whether the other providers of its services have gone silent too. Their regular pings can come
         * after this client's grace period.
         */
        void pingOtherProviders(long nowMs) {
            for (Registration claim : counted) {
                Losses losses = losses(claim);
                if (nowMs >= losses.nextPingMs) {
                    losses.nextPingMs = nowMs + PING_MS;
                    var unused = registry.index()
                            .named(
                                    claim.service(),
                                    (service, none) -> service.claims().forEach(MassDisconnects::ping));
                }
            }
        }

        /** The absence has ended. An evicted client still counts, or a service could be evicted one by one. */
        void end() {
            if (counted.stream().anyMatch(MassDisconnects.this::isListed)) {
                remove();
            }
        }

        void remove() {
            if (counted.isEmpty()) {
                return;
            }
            isMassDisconnect = isMassDisconnect();
            processes.computeIfPresent(process, (same, count) -> count == 1 ? null : count - 1);
            for (Registration claim : counted) {
                if (--losses(claim).missing == 0) {
                    services.remove(claim.service());
                }
            }
            counted = List.of();
        }

        private Losses losses(Registration claim) {
            return Objects.requireNonNull(services.get(claim.service()));
        }
    }
}
