// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static io.roster.it.fixture.nacos.OtherClientSteps.assertNoneWasLost;
import static io.roster.it.fixture.nacos.OtherClientSteps.awaitPython;
import static io.roster.it.fixture.nacos.OtherClientSteps.change;
import static io.roster.it.fixture.nacos.OtherClientSteps.join;
import static io.roster.it.fixture.nacos.OtherClientSteps.list;
import static io.roster.it.fixture.nacos.OtherClientSteps.watchPython;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.Seed;
import io.roster.it.fixture.TestNetwork;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.MovingCluster;
import io.roster.it.fixture.nacos.ClientProgram;
import io.roster.it.fixture.nacos.OtherClient;
import io.roster.it.fixture.nacos.OtherClientSteps;
import io.roster.it.fixture.nacos.Race;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.RosterProcess;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Nacos clients for Go, Python, Rust and Node.js, with a login, against real servers. They are unmodified, except for the
 * workaround in {@code replaced_connections.py}.
 */
@Tag("clients")
@Execution(ExecutionMode.CONCURRENT)
class OtherClientsIT {

    private static final long SOAK_MINUTES = Math.min(Long.getLong("roster.soak.minutes", 0), 60);

    private final Deque<AutoCloseable> running = new ArrayDeque<>();

    @TempDir
    private Path folder;

    private TestNetwork network;
    private String[] security;

    @BeforeEach
    void prepare() throws Exception {
        network = started(new TestNetwork());
        security = OtherClientSteps.security(folder);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : running) {
            each.close();
        }
    }

    private <T extends AutoCloseable> T started(T program) {
        running.push(program);
        return program;
    }

    private RosterProcess server(int port, String data) {
        return started(RosterProcess.startOn(
                port, network.ofServer(), security[0], security[1], "--data-dir=" + folder.resolve(data)));
    }

    private List<ClientProgram> programs(List<OtherClient> clients, String servers) {
        List<ClientProgram> programs = clients.stream()
                .map(client -> started(new ClientProgram(client, network, servers)))
                .toList();
        programs.forEach(ClientProgram::awaitConnected);
        return programs;
    }

    @ParameterizedTest
    @EnumSource
    void aClientPublishesAndReceivesInstancesAndConfigurations(OtherClient client) {
        List<ClientProgram> both = programs(
                List.of(client, client),
                "127.0.0.1:" + server(RosterProcess.freePorts(), "data").port());
        ClientProgram consumer = both.get(0);
        ClientProgram provider = both.get(1);
        // Most clients ignore an empty list, so the consumer stays in it.
        String own = consumer.port + "*1";
        consumer.register("orders", 1);
        consumer.ask("subscribe orders");

        for (int weight = 2; weight > 0; weight--) {
            provider.register("orders", weight);
            consumer.awaitReceived("orders", list(Stream.of(own, provider.port + "*" + weight)));
        }
        provider.ask("deregister orders " + provider.port);
        provider.ask("deregister orders " + provider.port);
        consumer.awaitReceived("orders", own);

        assertThat(consumer.ask("get missing")).isEmpty();
        provider.awaitWritable();
        provider.ask("publish limits 0");
        assertThat(consumer.ask("get limits")).isEqualTo("0");
        consumer.ask("listen limits");
        for (String content : List.of("一", "2")) {
            provider.ask("publish limits " + content);
            consumer.awaitReceived("limits", content);
        }

        if (client.usesGrpc()) {
            provider.ask("register orders 1 1");
            provider.register("orders", 1);
            // As in Nacos, a connection has one instance in each service.
            consumer.awaitReceived("orders", list(both, 1));
            provider.close();
            consumer.awaitReceived("orders", own);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GO_2_2", "GO_2_3"})
    void aClientEndsWithTheLastChangeEvenIfItSubscribesDuringIt(OtherClient client) throws Exception {
        List<ClientProgram> both = programs(
                List.of(client, client),
                "127.0.0.1:" + server(RosterProcess.freePorts(), "data").port());
        ClientProgram consumer = both.get(0);
        ClientProgram provider = both.get(1);
        Race race = new Race();
        List<String> services = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            String service = "s" + i;
            provider.register(service, 1);
            if (race.run(() -> consumer.ask("subscribe " + service + " slowly"), () -> provider.register(service, 2))) {
                services.add(service);
            }
        }
        assertThat(services).isNotEmpty();
        awaitLists(consumer, services, provider.port + "*2");

        for (String service : services) {
            provider.register(service, 3);
            provider.register(service, 4);
        }
        awaitLists(consumer, services, provider.port + "*4");
    }

    private static void awaitLists(ClientProgram consumer, List<String> services, String list) {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(services)
                        .as("the services for which %s lacks %s, with the seed %d", consumer.client, list, Seed.VALUE)
                        .filteredOn(service -> !list.equals(Iterables.getLast(consumer.received(service), ""))
                                || !list.equals(consumer.ask("list " + service)))
                        .isEmpty());
    }

    @Test
    void clientsMoveBetweenServersThatEnd() throws Exception {
        MovingCluster cluster = started(new MovingCluster(folder, network.ofServer(), security));
        List<ClientProgram> programs = programs(List.of(OtherClient.values()), cluster.addresses());
        join(programs);

        for (int i = 0; i < MovingCluster.SIZE; i++) {
            if (i == 0) {
                cluster.server(i).stop();
            } else {
                cluster.server(i).kill();
            }
            cluster.restart(i);
        }
        awaitPython(programs);

        change(programs, 2);
        assertNoneWasLost(programs);
    }

    /** One round of restarts, or as many as fit into {@code roster.soak.minutes}. The weights count the changes. */
    @Test
    @Timeout(value = 90, unit = TimeUnit.MINUTES)
    void noListOfTwoHundredIsWrongOrOlderThanTheOneBefore() throws Exception {
        MovingCluster cluster = started(new MovingCluster(folder, network.ofServer(), security));
        List<ClientProgram> programs =
                programs(List.of(OtherClient.GO_2_3, OtherClient.PYTHON_3_2), cluster.addresses());
        List<String> services = IntStream.range(0, 200).mapToObj(i -> "s" + i).toList();
        // The first durable change needs all servers.
        programs.get(0).awaitWritable();
        programs.get(0).ask("publish limits 1");
        int weight = 1;
        registerAll(programs, services, weight);
        for (ClientProgram each : programs) {
            services.forEach(service -> each.ask("subscribe " + service));
        }

        watchPython(programs);
        long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(SOAK_MINUTES);
        int restarts = 0;
        do {
            for (int i = 0; i < MovingCluster.SIZE; i++, restarts++) {
                cluster.server(i).stop();
                override(cluster.server((i + 1) % MovingCluster.SIZE), programs, ++weight);
                cluster.restart(i);
            }
            // While a client repeats its registrations, it may overwrite a new one with the one before.
            awaitPython(programs);
            registerAll(programs, services, weight);
        } while (System.nanoTime() < endNs);

        int lists = 0;
        for (ClientProgram each : programs) {
            for (String service : services) {
                each.awaitReceived(service, list(programs, weight));
                lists += each.received(service).size();
                for (ClientProgram listed : programs) {
                    assertThat(weights(each.received(service), listed))
                            .as("%s in the lists of %s for %s", listed.client, each.client, service)
                            .doesNotContain(0)
                            .isSorted();
                }
            }
        }
        System.out.println(lists + " lists were right during " + restarts + " restarts");
    }

    /** An operator changes the weights in a quarter of the services. */
    private void override(RosterProcess server, List<ClientProgram> programs, int weight) {
        String urls = "http://127.0.0.1:%d/nacos/v1/ns/instance?serviceName=s[0-49]&ip=127.0.0.1&port={%d,%d}&weight=%d"
                .formatted(server.port(), programs.get(0).port, programs.get(1).port, weight);
        ProcessBuilder curl = new ProcessBuilder(network.inside(List.of(
                DebianProgram.find("curl"),
                "-fs",
                "--fail-early",
                "-u",
                "deployer:" + Secured.PASSWORD,
                "-X",
                "PUT",
                urls)));
        await().atMost(Timeouts.PROCESS).until(() -> curl.start().waitFor() == 0);
    }

    private static void registerAll(List<ClientProgram> programs, List<String> services, int weight) {
        programs.forEach(ClientProgram::awaitConnected);
        services.forEach(service -> programs.forEach(each -> each.register(service, weight)));
    }

    /** The weight of a program in each list; 0 if it is missing. */
    private static List<Integer> weights(List<String> lists, ClientProgram listed) {
        Pattern instance = Pattern.compile("\\b" + listed.port + "\\*([0-9]+)");
        return lists.stream()
                .map(instance::matcher)
                .map(found -> found.find() ? Integer.parseInt(found.group(1)) : 0)
                .toList();
    }
}
