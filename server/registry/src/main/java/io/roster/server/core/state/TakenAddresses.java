// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.client.ClientIdentity;
import io.roster.server.client.NacosLibraries;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.StampClock;
import io.roster.server.loop.EventLoop;
import io.roster.server.text.Host;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether another service has taken the address of a missing client. The port then accepts connections, but
 * for another process, as when Kubernetes reuses the IP address of a pod.
 *
 * <p>An index by address would slow every registration down. So the questions of half a second share one search, which
 * reads only the services that have got a new instance. Thread: any; the questions are confined to the first loop.
 */
public final class TakenAddresses {

    private static final Logger log = LoggerFactory.getLogger(TakenAddresses.class);

    private static final long SEARCH_MS = 500;

    /** After a reconnect, a quick Nacos client may register a new service up to 3 s before it repeats its other ones. */
    private static final long SETTLED_MS = 4_000;

    /** Services and registrations in one slice: less than a millisecond. */
    private static final int SLICE = 4_000;

    private final Registry registry;
    private final EventLoop loop;
    private Map<Address, List<Question>> questions = new HashMap<>();
    private long earliestHeardMs = Long.MAX_VALUE;

    private record Address(String namespace, String host, int port) {
        static Address of(Registration claim) {
            InstanceKey key = claim.instance().key();
            return new Address(claim.service().namespace(), Host.canonical(key.ip()), key.port());
        }
    }

    private record Question(Registration missing, long heardMs, Runnable onTaken) {}

    public TakenAddresses(Registry registry) {
        this.registry = registry;
        this.loop = registry.shards().get(0).loop();
    }

    /**
     * Asks about one registration of a missing client.
     *
     * @param heardMs when the client was last heard
     * @param onTaken runs on the first loop, and only if the address is taken
     */
    public void ask(Registration missing, long heardMs, Runnable onTaken) {
        loop.run(() -> {
            if (questions.isEmpty()) {
                loop.after(SEARCH_MS, this::search);
            }
            questions
                    .computeIfAbsent(Address.of(missing), first -> new ArrayList<>(1))
                    .add(new Question(missing, Math.max(heardMs, missing.arrivedMs), onTaken));
            earliestHeardMs = Math.min(earliestHeardMs, heardMs);
        });
    }

    private void search() {
        Map<Address, List<Question>> asked = questions;
        long sinceMs = earliestHeardMs;
        questions = new HashMap<>();
        earliestHeardMs = Long.MAX_VALUE;
        for (RegistryShard shard : registry.shards()) {
            shard.loop()
                    .run(() -> shard.loop()
                            .inSlices(
                                    shard.services().all().iterator(),
                                    SLICE,
                                    service -> service.lastArrivalMs > sinceMs ? search(shard, service, asked) : 1,
                                    () -> {}));
        }
    }

    /** Runs on the loop of the shard. Returns the cost. */
    private int search(RegistryShard shard, ServiceState service, Map<Address, List<Question>> asked) {
        for (Registration claim : service.instances().newest()) {
            for (Question question : asked.getOrDefault(Address.of(claim), List.of())) {
                if (isNew(shard, claim, question) && isOtherProcess(claim, question.missing)) {
                    loop.execute(() -> report(question, claim));
                }
            }
        }
        return 1 + service.claimCount();
    }

    private static void report(Question question, Registration successor) {
        log.info(
                "instance {} of {} counts as crashed: its client is missing, and {} has registered its address",
                question.missing.instance().key(),
                question.missing.service(),
                successor.service());
        question.onTaken.run();
    }

    /** Whether a service has come to the address after the missing client was last heard, and never shared it before. */
    private boolean isNew(RegistryShard shard, Registration claim, Question question) {
        long nowMs = shard.loop().nowMs();
        // A replica can arrive long after its registration, as at the end of a network partition.
        long ageMs = registry.clock().rising().nowMs() - StampClock.wallClockMs(claim.stamp(), 0);
        return !claim.service().equals(question.missing.service())
                && Math.min(claim.arrivedMs, nowMs - ageMs) > question.heardMs
                && nowMs - claim.arrivedMs >= SETTLED_MS
                && !shard.departures().mayHaveHad(claim, question.missing.arrivedMs, question.heardMs);
    }

    /** Whether a registration shows that a process runs at its address, and not that of the missing client. */
    private static boolean isOtherProcess(Registration claim, Registration missing) {
        Client client = claim.client();
        if (claim.instance().isPersistent() || MigrationMarks.isCopy(claim.instance())) {
            return false;
        }
        if (claim.isTimedOut() || claim.leaseVerdict != null || client.absence() != null) {
            return false;
        }
        if (mayBeSlowReconnect(claim, missing)) {
            return false;
        }
        // All leases of an address have the same client, which does not tell their processes apart.
        return (claim.isLeased() && missing.isLeased())
                || client.processId().isEmpty()
                || !client.processId().equals(missing.client().processId());
    }

    /**
     * A Nacos client reconnects under a new ID. A slow one can then register a new service 30 s before it repeats its
     * other ones, and only its library shows that it may be the missing client.
     */
    private static boolean mayBeSlowReconnect(Registration claim, Registration missing) {
        String library = ClientIdentity.of(claim.client(), claim.isLeased()).library();
        return !library.isEmpty()
                && !NacosLibraries.returnsQuickly(library)
                && library.equals(missing.client().library());
    }
}
