// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Starts while Roster is down. Only the import has a short timeout, so any second wait would outlast the test. */
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OutageTest {

    @TempDir
    static Path cache;

    private static String address;

    /** Fills the cache from a server, and stops it. */
    @RegisterExtension
    static final BeforeAllCallback firstStart = test -> {
        RosterExtension roster = new RosterExtension();
        roster.beforeAll(test);
        address = roster.address();
        try (RosterClient operator = RosterClient.builder()
                .servers(address)
                .timeout(Duration.ofMinutes(1))
                .build()) {
            operator.configs().publish("cached.yaml", "greeting: hello");
            operator.registerInstance("stock", "127.0.0.7", 7);
            try (var context = start("1m", "roster:cached.yaml", true)) {
                assertThat(context.getBean(DiscoveryClient.class).getInstances("stock"))
                        .hasSize(1);
            }
        } finally {
            roster.afterAll(test);
        }
    };

    @Test
    void aStartFromTheCacheWaitsOnce() throws Exception {
        try (var context = start("200ms", "roster:cached.yaml", true)) {
            assertThat(context.getEnvironment().getProperty("greeting")).isEqualTo("hello");
            assertThat(context.getBean(DiscoveryClient.class).getInstances("stock"))
                    .hasSize(1);
            assertThat(get(context, "health/readiness")).contains("UP");
            assertThat(get(context, "health")).contains("stale: from the local cache");

            MeterRegistry meters = context.getBean(MeterRegistry.class);
            assertThat(meters.get("roster.client.connected").gauge().value()).isZero();
            assertThat(meters.get("roster.client.cache.age").timeGauge().value())
                    .isPositive();
            assertThat(meters.get("roster.client.lists.stale").gauge().value()).isEqualTo(1);
            assertThat(get(context, "roster")).contains("CONNECTING", "cacheAgeSeconds");
        }
    }

    @Test
    void aProbeDoesNotWaitForNamesThatAreNotCached() throws Exception {
        try (var context = start("200ms", "optional:roster:cached.yaml", false)) {
            assertThat(get(context, "health/discoveryComposite/discoveryClient"))
                    .contains("UP", "\"services\":[]");
        }
    }

    private static ConfigurableApplicationContext start(String importTimeout, String imports, boolean caches) {
        return new SpringApplicationBuilder(CloudContractsTest.Application.class)
                .properties(
                        "spring.application.name=cached",
                        "spring.main.banner-mode=off",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "management.endpoints.web.exposure.include=*",
                        "management.endpoint.health.show-details=always",
                        "management.endpoint.health.probes.enabled=true",
                        "roster.cache.directory=" + cache,
                        "roster.instance.stop-delay=0")
                .initializers(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new MapPropertySource("patient", Map.of("roster.timeout", "1d"))))
                .run(
                        "--spring.config.import=" + imports,
                        "--roster.server=" + address,
                        "--roster.timeout=" + importTimeout,
                        "--roster.cache.enabled=" + caches);
    }

    private static String get(ConfigurableApplicationContext context, String endpoint) throws Exception {
        String port = context.getEnvironment().getProperty("local.server.port");
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/" + endpoint))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
