// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.loop.EventLoop;
import io.roster.server.text.Host;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Guesses whether another service has taken the address of a missing client. The port then accepts connections, but
 * for another process, as when Kubernetes reuses the IP address of a pod.
 *
 * <p>An index by address would slow every registration down. So the questions of half a second share one search, which
 * reads only the services that have got a new instance. Confined to the first loop, except for that search.
 */
public final class TakenAddresses {

    private static final long SEARCH_MS = 500;

    /** Services and registrations in one slice: less than a millisecond. */
    private static final int SLICE = 4_000;

    private final Registry registry;
    private final EventLoop loop;

    /** Each queue begins with the client that has been silent for longest, so that a search visits no question twice. */
    private Map<Witness, Queue<Question>> questions = new HashMap<>();

    private long earliestHeardMs = Long.MAX_VALUE;

    private record Address(String namespace, String host, int port) {
        static Address of(Registration claim) {
            InstanceKey key = claim.instance().key();
            return new Address(claim.service().namespace(), Host.canonical(key.ip()), key.port());
        }
    }

    /**
     * Whose registration of an address is believed.
     *
     * @param principal the missing client's own account, which may write its services; or null for any client that
     *     connects from the address
     */
    private record Witness(Address address, @Nullable String principal) {}

    private record Question(long heardMs, Runnable onTaken) {}

    public TakenAddresses(Registry registry) {
        this.registry = registry;
        this.loop = registry.shards().get(0).loop();
    }

    /**
     * Asks whether a service has begun to list one of a missing client's addresses since the client was last heard.
     *
     * @param onTaken runs on the first loop, and only if that is so
     */
    public void ask(Client client, long heardMs, Runnable onTaken) {
        assert loop.inLoop();
        if (earliestHeardMs == Long.MAX_VALUE) {
            loop.after(SEARCH_MS, this::search);
        }
        earliestHeardMs = Math.min(earliestHeardMs, heardMs);
        List<Registration> own = Registration.of(client);
        // A third member may have relayed the client's own registrations after its member went silent.
        Question question =
                new Question(own.stream().mapToLong(claim -> claim.arrivedMs).reduce(heardMs, Math::max), onTaken);
        own.stream()
                .map(Address::of)
                .filter(address -> address.port != 0)
                .distinct()
                .forEach(address -> {
                    add(new Witness(address, null), question);
                    add(new Witness(address, client.principal()), question);
                });
    }

    private void add(Witness witness, Question question) {
        questions
                .computeIfAbsent(witness, first -> new PriorityQueue<>(1, Comparator.comparingLong(Question::heardMs)))
                .add(question);
    }

    private void search() {
        Map<Witness, Queue<Question>> asked = questions;
        long sinceMs = earliestHeardMs;
        questions = new HashMap<>();
        earliestHeardMs = Long.MAX_VALUE;
        for (RegistryShard shard : registry.shards()) {
            shard.loop()
                    .run(() -> shard.loop()
                            .inSlices(
                                    shard.services().all().iterator(),
                                    SLICE,
                                    service -> service.lastArrivalMs > sinceMs ? search(service, asked) : 1,
                                    () -> {}));
        }
    }

    /** Runs on the loop of the shard, and leaves the queues to the first loop. Returns the cost. */
    private int search(ServiceState service, Map<Witness, Queue<Question>> asked) {
        // A service can list one address in several clusters, and only the first of them is news.
        Map<Address, Registration> first = new HashMap<>();
        for (Registration claim : service.instances().newest()) {
            first.merge(Address.of(claim), claim, (one, other) -> one.arrivedMs <= other.arrivedMs ? one : other);
        }
        first.forEach((address, claim) -> {
            Client client = claim.client();
            Queue<Question> waiting = asked.get(new Witness(address, null));
            if (waiting != null && !claim.instance().isPersistent() && !MigrationMarks.isCopy(claim.instance())) {
                answer(address.host.equals(Host.canonical(client.host())) ? waiting : null, claim.arrivedMs);
                answer(asked.get(new Witness(address, client.principal())), claim.arrivedMs);
            }
        });
        return 1 + service.claimCount();
    }

    private void answer(@Nullable Queue<Question> waiting, long arrivedMs) {
        if (waiting != null) {
            loop.execute(() -> {
                while (!waiting.isEmpty() && waiting.element().heardMs < arrivedMs) {
                    waiting.remove().onTaken.run();
                }
            });
        }
    }
}
