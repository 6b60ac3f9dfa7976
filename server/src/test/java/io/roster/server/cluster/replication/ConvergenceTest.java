// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.property.Generator;
import io.roster.server.property.Property;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/**
 * Random clients, crashes, restarts and broken connections. When everything has been quiet for a while, all members list exactly what
 * living clients have registered.
 */
class ConvergenceTest {

    private static final int ACTIONS = 60;
    private static final int SERVICES = 3;
    private static final int ADDRESSES = 5;

    /** A client and what it has registered, by service and address. */
    private static final class LivingClient {

        private final int member;
        private final StreamClient client;
        private final Map<String, Integer> registered = new TreeMap<>();

        LivingClient(int member, StreamClient client) {
            this.member = member;
            this.client = client;
        }
    }

    private final List<LivingClient> clients = new ArrayList<>();

    /** The number of the newest registration of each service and address. */
    private int changes;

    private int connections;

    /** The name of a new client of a member. As in a real cluster, no two clients have the same id. */
    private IntFunction<String> names = member -> "p" + ++connections;

    @Test
    void allMembersListWhatLivingClientsHaveRegistered() {
        Property.check(30, this::converges);
    }

    /** A member starts while it is cut off from another one, of which a third member has two runs with the same client. */
    @Test
    void aMemberCorrectsASecondHandCopyOfItsEarlierRun() {
        names = member -> "p" + member;
        Property.checkSeed(-4207252716995906414L, this::converges);
    }

    private void converges(Generator values) {
        clients.clear();
        changes = 0;
        connections = 0;
        Random random = new Random(values.nextLong());
        TestCluster cluster = new TestCluster(2 + random.nextInt(3), random);
        for (int i = 0; i < ACTIONS; i++) {
            act(cluster, random);
            if (random.nextInt(3) == 0) {
                cluster.settle();
            }
            if (random.nextInt(5) == 0) {
                cluster.pass(random.nextInt(3_000));
            }
        }
        heal(cluster);
        cluster.pass(2 * TestCluster.PARTITION_GRACE_MS + 5_000);
        check(cluster);
    }

    private void act(TestCluster cluster, Random random) {
        int member = random.nextInt(cluster.size());
        int action = random.nextInt(20);
        if (action == 0) {
            cluster.cut(member, (member + 1) % cluster.size(), random.nextBoolean());
        } else if (action == 1 && cluster.isRunning(member)) {
            cluster.kill(member);
            clients.removeIf(client -> client.member == member);
        } else if (!cluster.isRunning(member)) {
            cluster.start(member);
        } else if (clients.isEmpty() || action < 5) {
            clients.add(new LivingClient(member, cluster.node(member).provider(names.apply(member))));
        } else {
            change(clients.get(random.nextInt(clients.size())), random);
        }
    }

    private void change(LivingClient client, Random random) {
        String service = "s" + random.nextInt(SERVICES);
        String address = "10.0.0." + random.nextInt(ADDRESSES) + ":80";
        int action = random.nextInt(10);
        if (action == 0) {
            client.client.leaves();
            clients.remove(client);
        } else if (action < 4 && client.registered.remove(service + ' ' + address) != null) {
            client.client.deregisters(service, address);
        } else {
            changes++;
            client.registered.put(service + ' ' + address, changes);
            client.client.registers(service, InstanceText.at(address, Map.of("change", Integer.toString(changes))));
        }
    }

    private static void heal(TestCluster cluster) {
        for (int i = 0; i < cluster.size(); i++) {
            if (!cluster.isRunning(i)) {
                cluster.start(i);
            }
            for (int j = 0; j < i; j++) {
                cluster.cut(i, j, false);
            }
        }
    }

    private void check(TestCluster cluster) {
        for (int member = 0; member < cluster.size(); member++) {
            assertThat(cluster.membership(member).view().members()).allSatisfy(view -> {
                assertThat(view.replication().repairs()).isZero();
                assertThat(view.replication().waitingServices()).isZero();
            });
        }
        Map<String, List<Integer>> registered = new HashMap<>();
        clients.forEach(client -> client.registered.forEach((instance, change) ->
                registered.computeIfAbsent(instance, key -> new ArrayList<>()).add(change)));
        for (int service = 0; service < SERVICES; service++) {
            String name = "s" + service;
            for (int member = 0; member < cluster.size(); member++) {
                String where = name + " on member " + member;
                assertThat(cluster.node(member).instances(name))
                        .as(where)
                        .isEqualTo(cluster.node(0).instances(name))
                        .allSatisfy(instance -> assertThat(
                                        registered.get(name + ' ' + InstanceText.text(instance.key())))
                                .contains(Integer.valueOf(instance.metadata().get("change"))));
                assertThat(cluster.node(member).list(name))
                        .as(where)
                        .containsExactlyInAnyOrderElementsOf(registered.keySet().stream()
                                .filter(instance -> instance.startsWith(name + ' '))
                                .map(instance -> instance.substring(name.length() + 1))
                                .toList());
            }
        }
    }
}
