// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.View;
import io.roster.junit.RosterExtension;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.MediaType;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Two versions of a service, and consumers that choose between them by a property. */
@ExtendWith(OutputCaptureExtension.class)
class CanaryTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @RegisterExtension
    static final RosterExtension roster = new RosterExtension();

    @EnableAutoConfiguration
    @RestController
    static class Provider {

        @Value("${roster.instance.metadata.version}")
        private String version = "";

        @GetMapping("/")
        String version() {
            return version;
        }
    }

    @EnableAutoConfiguration
    static class Consumer {

        @Bean
        @LoadBalanced
        RestClient.Builder calls() {
            return RestClient.builder().requestFactory(new SimpleClientHttpRequestFactory());
        }
    }

    /** An application that calls the service without a pause and without retries. */
    private static final class SteadyCalls implements AutoCloseable {

        private final ConfigurableApplicationContext context;

        /** The versions that have responded, without repetitions. */
        private final Queue<String> versions = new ConcurrentLinkedQueue<>();

        private volatile String latest = "";
        private final CompletableFuture<Void> calling;
        private volatile boolean isClosed;

        SteadyCalls(String property) {
            context = consumer(property);
            calling = CompletableFuture.runAsync(this::call, task -> new Thread(task).start());
        }

        private void call() {
            RestClient http = context.getBean("calls", RestClient.Builder.class).build();
            while (!isClosed) {
                String version = http.get().uri("http://order-service/").retrieve().body(String.class);
                if (!latest.equals(version)) {
                    versions.add(version);
                    latest = version;
                }
            }
        }

        void awaitVersion(String version) {
            await().atMost(PATIENCE).until(() -> latest.equals(version) || calling.isDone());
            assertThat(calling).isNotDone();
        }

        @Override
        public void close() {
            isClosed = true;
            try (context) {
                calling.join();
            }
        }
    }

    private static ConfigurableApplicationContext consumer(String... properties) {
        return new SpringApplicationBuilder(Consumer.class)
                .properties("spring.main.web-application-type=none", "spring.cloud.loadbalancer.retry.enabled=false")
                .properties("roster.timeout=1m", "roster.cache.enabled=false")
                .properties(properties)
                .run("--roster.server=" + roster.address());
    }

    private static ConfigurableApplicationContext provider(String version) {
        return new SpringApplicationBuilder(Provider.class)
                .properties("spring.application.name=order-service", "server.port=0", "server.shutdown=graceful")
                .properties("roster.timeout=1m", "roster.cache.enabled=false", "roster.instance.ip=127.0.0.1")
                .properties("roster.instance.metadata.version=" + version)
                .run("--roster.server=" + roster.address());
    }

    private static List<Instance> instances(ConfigurableApplicationContext context, String version) {
        return context.getBean(RosterClient.class)
                .selectInstances("order-service", View.metadata(Map.of("version", version)), true);
    }

    private static void drain(Instance instance) {
        RestClient.create()
                .post()
                .uri("http://127.0.0.1:" + roster.port() + "/roster.v1.Operator/Drain")
                .contentType(MediaType.APPLICATION_JSON)
                .body("""
                    {"service": {"name": "order-service"}, "instance": {"ip": "127.0.0.1", "port": %d}}
                    """.formatted(instance.port()))
                .retrieve()
                .toBodilessEntity();
    }

    @Test
    void aCanaryStartsAndStopsWithoutAFailedCallOrOneToTheWrongVersion(CapturedOutput output) {
        try (var stable = provider("v1")) {
            await().atMost(PATIENCE).until(() -> !instances(stable, "v1").isEmpty());
            // The second name is spelled as a variable would give it.
            try (var tester = new SteadyCalls("roster.services.order-service.prefer-metadata.version=v2");
                    var customer = new SteadyCalls("roster.services.orderservice.metadata.version=v1")) {
                tester.awaitVersion("v1");
                customer.awaitVersion("v1");
                try (var drained = provider("v2")) {
                    tester.awaitVersion("v2");
                    drain(instances(drained, "v2").get(0));
                    tester.awaitVersion("v1");
                }
                var stopped = provider("v2");
                try (stopped) {
                    tester.awaitVersion("v2");
                }
                tester.awaitVersion("v1");

                assertThat(tester.versions).containsExactly("v1", "v2", "v1", "v2", "v1");
                assertThat(customer.versions).containsExactly("v1");
            }
        }
        assertThat(output).doesNotContain("unknown property roster.services");
    }

    @Test
    void mistakesInThePropertiesAreNamed(CapturedOutput output) {
        consumer("roster.services.orders.version=v2").close();
        assertThat(output).contains("unknown property roster.services.orders.version");

        assertThatThrownBy(() -> consumer(
                        "roster.services.orders.metadata.lane=a", "roster.services.orders.prefer-metadata.version=v2"))
                .hasStackTraceContaining("either metadata or prefer-metadata");
    }
}
