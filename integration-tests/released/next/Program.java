// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import io.roster.client.CiphertextPolicy;
import io.roster.client.Config;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import io.roster.client.ServerStatus;
import io.roster.client.ServiceEvent;
import io.roster.client.ServiceListener;
import io.roster.client.ServiceName;
import io.roster.client.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A program of a user with all that the SDK offers. Argument: the gRPC address of a server. */
public class Program {

    private static final int MANY = 12_000;

    public static void main(String[] args) throws Exception {
        Duration timeout = Duration.ofSeconds(60);
        try (RosterClient client = RosterClient.builder()
                        .servers(args[0])
                        .app("program")
                        .namespace("public")
                        .label("zone", "a")
                        .gracePeriod(Duration.ofSeconds(5))
                        .timeout(timeout)
                        .build();
                RosterClient other = RosterClient.builder()
                        .servers(args[0])
                        .heartbeats()
                        .ciphertext(CiphertextPolicy.IGNORE)
                        .timeout(timeout)
                        .build()) {
            BlockingQueue<ServiceEvent> events = new LinkedBlockingQueue<>();
            ServiceListener listener = events::add;
            client.subscribe("orders", listener);
            client.subscribe(ServiceName.of("orders"), View.clusters(Set.of("c1")), event -> {});
            client.registerInstance("orders", "127.0.0.8", 8080);
            client.registerInstance(
                    "orders",
                    Instance.builder("127.0.0.8", 8081)
                            .cluster("c1")
                            .weight(2)
                            .metadata("a", "1")
                            .build());
            other.registerInstance("orders", new Instance("127.0.0.8", 8082, "c1", 1, true, true, true, Map.of()));
            awaitSize(events, 3);
            expect(3, client.getAllInstances("orders").size());
            expect(false, client.getAllInstances("orders").isSelfPreserving());
            expect(3, client.selectInstances("orders", true).size());
            expect(true, client.selectOneHealthyInstance("orders").isPresent());
            expect(1, client.getServices("").size());
            expect(1, client.getServices("", 1, "").services().size());
            expect(false, client.getSubscribedServices().isEmpty());
            expect(ServerStatus.State.CONNECTED, client.serverStatus().state());
            client.registerInstanceAsync("orders", "127.0.0.8", 8083).get(1, TimeUnit.MINUTES);
            awaitSize(events, 4);
            expect(
                    4,
                    client.getAllInstancesAsync("orders")
                            .get(1, TimeUnit.MINUTES)
                            .size());
            client.deregisterInstance("orders", "127.0.0.8", 8080);
            awaitSize(events, 3);
            try {
                client.registerInstance("a@@b", "127.0.0.8", 1);
                throw new AssertionError("a wrong name was accepted");
            } catch (RosterException refused) {
                expect(RosterException.Code.INVALID_ARGUMENT, refused.code());
            }
            client.unsubscribe("orders", listener);
            usePersistentInstances(client);
            useConfigurations(client);
            useALongList(client, other);
        }
        System.out.println("done");
    }

    private static void usePersistentInstances(RosterClient client) {
        Instance instance = Instance.builder("127.0.0.8", 5432).ephemeral(false).build();
        client.registerInstance("db", instance);
        expect(false, client.getAllInstances("db").get(0).ephemeral());
        client.deregisterInstance("db", instance);
        expect(0, client.getAllInstances("db").size());
    }

    private static void useConfigurations(RosterClient client) throws InterruptedException {
        BlockingQueue<String> contents = new LinkedBlockingQueue<>();
        client.configs()
                .subscribe(
                        "a.yaml",
                        config -> contents.add(config.map(Config::content).orElse("none")));
        expect("none", contents.poll(1, TimeUnit.MINUTES));
        long revision = client.configs().publish("a.yaml", "a: 1");
        expect("a: 1", contents.poll(1, TimeUnit.MINUTES));
        expect(revision, client.configs().get("a.yaml").orElseThrow().revision());
    }

    /** The list has 2 MB. */
    private static void useALongList(RosterClient client, RosterClient other) throws Exception {
        BlockingQueue<ServiceEvent> events = new LinkedBlockingQueue<>();
        List<Instance> instances = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            instances.add(Instance.builder("127.0." + (1 + i / 200) + "." + (1 + i % 200), 8080)
                    .metadata("description", "x".repeat(100))
                    .build());
        }
        for (int i = 0; i < MANY; i += 2_000) {
            (i < MANY / 2 ? client : other).registerInstances("large", instances.subList(i, i + 2_000));
        }
        expect(MANY, client.getAllInstances("large").size());
        client.subscribe("large", events::add);
        awaitSize(events, MANY);
        client.registerInstance("large", "127.0.0.1", 1);
        awaitSize(events, MANY + 1);
    }

    private static void awaitSize(BlockingQueue<ServiceEvent> events, int size) throws InterruptedException {
        ServiceEvent event;
        do {
            event = events.poll(1, TimeUnit.MINUTES);
            if (event == null) {
                throw new AssertionError("no list of " + size + " instances");
            }
        } while (event.instances().size() != size);
    }

    private static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError(actual + " (expected: " + expected + ")");
        }
    }
}
