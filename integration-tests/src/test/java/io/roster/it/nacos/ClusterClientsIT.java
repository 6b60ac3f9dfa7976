// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static io.roster.it.fixture.witness.RestartWitness.inParallel;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.nacos.NpmProgram;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.witness.NacosWitness;
import io.roster.it.fixture.witness.RestartWitness;
import io.roster.it.fixture.witness.RestartWitness.End;
import io.roster.it.spring.DubboIT;
import io.roster.it.spring.SpringCloudIT;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Clients of other projects that know all three servers of a cluster, while one server after the other restarts. */
@Tag("reconnects")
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

    private List<RosterProcess> members() {
        return IntStream.range(0, SIZE).mapToObj(cluster::server).toList();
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
    void noClientLosesAnInstanceDuringARollingRestartOrWhenMembersCrash() throws Exception {
        TestTools.assumeJavaPrograms("spring-program", "dubbo-program");
        cluster.server(0).openLog();
        NacosWitness newest = started(new NacosWitness(NacosVersion.V3_2_1, List.of(), servers(0)));
        List<NacosWitness> witnesses = List.of(
                started(new NacosWitness(NacosVersion.V1_4_8, List.of(), servers(0))),
                started(new NacosWitness(NacosVersion.V2_5_1, List.of(), servers(0))),
                newest);
        int port = RosterProcess.freePorts();
        ExternalProgram books =
                started(SpringCloudIT.application(List.of(), servers(0), "books", "--server.port=" + port));
        ExternalProgram shop =
                started(SpringCloudIT.application(List.of(), servers(1), "shop", SpringCloudIT.consumer()));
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
        inParallel(witnesses, "before the rolling restart", each -> each.prepare(End.STOP));

        for (int i = 0; i < SIZE; i++) {
            cluster.server(i).stop();
            cluster.restart(i);
        }

        RestartWitness.checkAll(witnesses, End.STOP, members());
        awaitBooks(shop, "http://127.0.0.1:" + port);
        DubboIT.awaitAnswer(consumer, provider);
        npmProvider.send("register npm 10.0.0.2 80", "registered");
        npmSubscriber.awaitList("10.0.0.1:80:true", "10.0.0.2:80:true");
        books.kill();
        awaitBooks(shop, "");

        inParallel(List.of(newest), "before the crashes", each -> each.prepare(End.KILL));
        cluster.kill(0);
        cluster.restart(0);
        cluster.kill(1);
        RestartWitness.checkAll(List.of(newest), End.KILL, members());
    }
}
