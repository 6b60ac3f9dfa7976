// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Processes with the SDK are replaced while consumers at another member call them, without retries. */
@Tag("server")
class SdkDeploymentIT {
    private final List<ExternalProgram> providers = new ArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final AtomicInteger calls = new AtomicInteger();
    private final ExecutorService consumers = Executors.newCachedThreadPool();
    private volatile List<Instance> routes = List.of();

    @AfterEach
    void stop() {
        consumers.shutdown();
        providers.forEach(ExternalProgram::close);
    }

    @Test
    void noCallFailsInTwentyReplacements() throws Exception {
        try (TestCluster cluster = TestCluster.start(2, "--startup-grace=0");
                RosterClient client = cluster.server(1).client().build()) {
            startProvider(cluster.server(0));

            client.subscribe("orders", event -> {
                // It takes a while to build its routes.
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(300));
                routes = event.instances();
            });
            await().atMost(Timeouts.EVENT).until(() -> !routes.isEmpty());
            consumers.execute(() -> callSteadily(
                    () -> List.of(client.selectOneHealthyInstance("orders").orElseThrow())));
            consumers.execute(() -> callSteadily(() -> routes));

            for (int replaced = 0; replaced < 20; replaced++) {
                startProvider(cluster.server(0));
                providers.get(replaced).stop();
            }
            for (ExternalProgram former : providers.subList(0, 20)) {
                assertThat(former.awaitEnd(Timeouts.PROCESS)).as("%s", former).isTrue();
            }

            consumers.shutdown();
            assertThat(consumers.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
            System.out.println(failures.size() + " of " + calls + " calls failed");
            assertThat(failures).isEmpty();
            assertThat(calls).hasValueGreaterThan(200);
        }
    }

    private void startProvider(TestServer server) {
        // With a smaller pool, the JDK would start a thread for each asynchronous stage.
        List<String> options = new ArrayList<>(List.of("-Djava.util.concurrent.ForkJoinPool.common.parallelism=2"));
        options.addAll(ExternalProgram.UNVERIFIED);
        ExternalProgram provider = ExternalProgram.onClassPath(
                options,
                System.getProperty("java.class.path"),
                ProviderProgram.class.getName(),
                "127.0.0.1:" + server.port());
        providers.add(provider);
        await().atMost(Timeouts.PROCESS).until(() -> provider.hasPrinted("registered"));
    }

    private void callSteadily(Supplier<List<Instance>> candidates) {
        for (int turn = 0; !consumers.isShutdown(); turn++) {
            try {
                List<Instance> instances = candidates.get();
                call(instances.get(turn % instances.size()));
            } catch (IOException | RuntimeException failure) {
                failures.add(failure.toString());
            }
            calls.incrementAndGet();
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(5));
        }
    }

    private static void call(Instance instance) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), instance.port())) {
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!response.contains(" 204 ")) {
                throw new IOException("the response is: " + response);
            }
        }
    }
}
