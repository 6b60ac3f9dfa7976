// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Clients of other projects that know all three servers of a cluster, while one server after the other restarts. */
@Tag("clients")
@Execution(ExecutionMode.CONCURRENT)
class ClusterClientsIT {

    private static final int SIZE = 3;

    private final ClusterProcesses cluster =
            new ClusterProcesses(SIZE, "--ack-level=all", "--node-loss-grace=30000", "--partition-grace=30000");

    private final List<AutoCloseable> programs = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable program : programs) {
            program.close();
        }
        cluster.close();
    }

    private <T extends AutoCloseable> T started(T program) {
        programs.add(program);
        return program;
    }

    /** The addresses of all servers, with another one first for each number. */
    private String servers(int first) {
        List<Integer> ports = new ArrayList<>(cluster.ports());
        Collections.rotate(ports, first);
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    private static void awaitStart(ExternalProgram program) {
        await().atMost(Timeouts.PROCESS).until(() -> program.hasPrinted("STARTED"));
    }

    /** Asks until the application finds exactly this instance of the service. */
    private static void awaitBooks(ExternalProgram shop, String uri) {
        String expected = " books=[" + uri + ']';
        await(expected).atMost(Timeouts.EVENT).until(() -> {
            int before = shop.output().size();
            shop.writeLine("books");
            await().atMost(Timeouts.EVENT).until(() -> shop.output().size() > before);
            return shop.output().get(shop.output().size() - 1).endsWith(expected);
        });
    }

    @Test
    void noClientLosesAnInstanceDuringARollingRestart() throws Exception {
        NacosProgram overHttp = started(NacosProgram.start(NacosVersion.V1_4_8, cluster.ports(), "restart-over-http"));
        NacosProgram overGrpc = started(NacosProgram.start(NacosVersion.V2_5_1, cluster.ports(), "restart"));
        int port = RosterProcess.freePorts();
        ExternalProgram books =
                started(SpringCloudIT.application(List.of(), servers(0), "books", "--server.port=" + port));
        ExternalProgram shop =
                started(SpringCloudIT.application(List.of(), servers(1), "shop", SpringCloudIT.CONSUMER));
        String[] addresses = servers(2).split(",", 2);
        String registry = "nacos://" + addresses[0] + "?register-mode=instance&backup=" + addresses[1];
        ExternalProgram provider =
                started(DubboIT.dubbo("provider", List.of(), registry, Integer.toString(RosterProcess.freePorts())));
        ExternalProgram consumer = started(DubboIT.dubbo("consumer", List.of(), registry));
        NpmProgram npmProvider = started(NpmProgram.start(servers(0)));
        NpmProgram npmSubscriber = started(NpmProgram.start(servers(1)));

        npmProvider.send("register npm 10.0.0.1 80", "registered");
        npmSubscriber.send("subscribe npm", "subscribed");
        npmSubscriber.awaitList("10.0.0.1:80:true");
        List.of(books, shop, provider, consumer).forEach(ClusterClientsIT::awaitStart);
        awaitBooks(shop, "http://127.0.0.1:" + port);
        DubboIT.awaitAnswer(consumer, provider);
        for (NacosProgram program : List.of(overHttp, overGrpc)) {
            await().atMost(Timeouts.PROCESS).until(() -> program.output().contains("RESTART"));
        }

        for (int i = 0; i < SIZE; i++) {
            cluster.server(i).stop();
            cluster.restart(i);
        }

        for (NacosProgram program : List.of(overHttp, overGrpc)) {
            program.resume();
            assertThat(program.passes()).as("%s", program.output()).isTrue();
        }
        awaitBooks(shop, "http://127.0.0.1:" + port);
        DubboIT.awaitAnswer(consumer, provider);
        npmProvider.send("register npm 10.0.0.2 80", "registered");
        npmSubscriber.awaitList("10.0.0.1:80:true", "10.0.0.2:80:true");
        books.kill();
        awaitBooks(shop, "");
    }
}
