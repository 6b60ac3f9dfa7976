// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import io.roster.spring.RosterAutoConfiguration;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Scheduled;

/** An application reports the values that it uses only after a restart. */
class RestartNeedsTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @RegisterExtension
    static final RosterExtension roster = new RosterExtension();

    private final RosterClient operator =
            RosterClient.builder().servers(roster.address()).timeout(PATIENCE).build();

    /** It shares its prefix with a bean that is refreshed. */
    @ConfigurationProperties("shop")
    record Limits(
            int maxSize,
            List<String> hosts,
            @Name("default") String fallback) {}

    static class Worker {
        @Value("${field:1}")
        private int field;

        @Value("${random.uuid} ${steady:1}")
        private String id;

        Worker(@Value("${constructor:1}") int size) {}

        @Autowired
        void setSize(@Value("#{${setter:1} + 1}") int size) {}

        @Scheduled(cron = "${cron:-}")
        void work() {}
    }

    static class Scoped {
        @Value("${scoped.field:1}")
        private int field;
    }

    @ImportAutoConfiguration({
        RosterAutoConfiguration.class,
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class,
        PropertyPlaceholderAutoConfiguration.class
    })
    @EnableConfigurationProperties({ImportsTest.Shop.class, Limits.class})
    @Import(Worker.class)
    static class Application {
        @Bean
        StringBuilder made(@Value("${factory:1}") int size) {
            return new StringBuilder(size);
        }

        @Bean
        @ConditionalOnProperty(prefix = "feature", name = "enabled")
        Object feature() {
            return new Object();
        }

        @Bean
        @RefreshScope
        Scoped scoped(@Value("${scoped.size:1}") int size) {
            return new Scoped();
        }
    }

    @AfterEach
    void close() {
        operator.close();
    }

    private static ConfigurableApplicationContext start(String imports, String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties("roster.timeout=1m", "spring.main.banner-mode=off")
                .properties(properties)
                .run(
                        "--roster.server=" + roster.address(),
                        "--spring.config.import=" + imports,
                        "--server.address=127.0.0.1");
    }

    /** The only listener, or an empty map. */
    private static Map<?, ?> listener(String name) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + roster.address() + "/roster.v1.Config/ListListeners"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\": {\"dataId\": \"" + name + "\"}}"))
                .build();
        String body = HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
        return JsonParserFactory.getJsonParser().parseMap(body).get("listeners") instanceof List<?> all
                        && all.size() == 1
                ? (Map<?, ?>) all.get(0)
                : Map.of();
    }

    /** The first report about a revision, so that a wrong one cannot hide behind a later one. */
    private static Map<?, ?> report(String name, long revision) {
        return await().atMost(PATIENCE)
                .until(
                        () -> listener(name),
                        each -> Long.toString(revision).equals(each.get("revision"))
                                && !"STATE_DELIVERED".equals(each.get("state")));
    }

    private static void assertNeeds(Map<?, ?> report, String... properties) {
        assertThat(report.get("state"))
                .as("%s", report)
                .isEqualTo(properties.length == 0 ? "STATE_APPLIED" : "STATE_NEEDS_RESTART");
        assertThat(report.get("restartProperties")).isEqualTo(properties.length == 0 ? null : List.of(properties));
    }

    private long publish(String name, String content, String... needRestart) {
        long revision = operator.configs().publish(name, content);
        assertNeeds(report(name, revision), needRestart);
        return revision;
    }

    private void publishRejected(String name, String content) {
        assertThat(report(name, operator.configs().publish(name, content)).get("state"))
                .isEqualTo("STATE_REJECTED");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aRecordNeedsARestartUntilItsValueChangesBack(CapturedOutput output) {
        String name = "record.yaml";
        operator.configs().publish(name, "shop: {max-size: 1, limit: 1}");
        long last;
        try (var context = start("roster:" + name)) {
            long revision = publish(name, "shop: {max-size: 2, limit: 2}", "shop.max-size");
            assertThat(context.getBean(Limits.class).maxSize()).isEqualTo(1);
            assertThat(context.getBean(ImportsTest.Shop.class).getLimit()).isEqualTo(2);

            publish(name, "shop: {max-size: 2, limit: 3}", "shop.max-size");
            assertThat(output)
                    .contains("to revision " + revision + ", but the application needs a restart for shop.max-size")
                    .doesNotContainPattern("applied revision \\d+ of \\S*record.yaml");
            publishRejected(name, "shop: {max-size: x, limit: 3}");
            publish(name, "shop: {max-size: 2, limit: 3}", "shop.max-size");
            publish(name, "shop: {maxSize: 1, limit: 4}");
            last = publish(
                    name, "shop: {limit: 4, hosts: [a], default: b}", "shop.default", "shop.hosts[0]", "shop.max-size");
        }
        try (var restarted = start("roster:" + name)) {
            assertNeeds(report(name, last));
            assertThat(restarted.getBean(Limits.class).fallback()).isEqualTo("b");
        }
    }

    @Test
    void whatOnlyAStartupReadsNeedsARestart() {
        String name = "kinds.yaml";
        operator.configs().publish(name, "a: 1");
        try (var context = start("roster:" + name)) {
            publish(
                    name,
                    "{field: 2, constructor: 2, setter: 2, factory: 2, cron: '@daily', feature.enabled: true}",
                    "constructor",
                    "cron",
                    "factory",
                    "feature.enabled",
                    "field",
                    "setter");
            publish(
                    name,
                    "{server.port: 1, spring.datasource.url: a, logging.pattern.level: a, roster.instance.weight: 2}",
                    "logging.pattern.level",
                    "roster.instance.weight",
                    "server.port",
                    "spring.datasource.url");
            // Refreshed, unused, the same as the default, overridden by the command line, and for another profile.
            publish(name, """
                    {scoped: {field: 2, size: 2}, logging.level.kinds: info, unused: 2, steady: 1, server.address: a}
                    ---
                    {spring.config.activate.on-profile: other, field: 2}
                    """);
            assertThat(context.getEnvironment().getProperty("unused")).isEqualTo("2");
        }
    }

    @Test
    void theNeedBelongsToTheImportThatHasChanged() {
        operator.configs().publish("uses.yaml", "shop.max-size: ${size}");
        operator.configs().publish("gives.yaml", "size: 1");
        try (var context = start("roster:gives.yaml,roster:uses.yaml")) {
            publish("gives.yaml", "size: 2", "size");
            publish("uses.yaml", "shop.max-size: ${size}\nother: 1");

            publish("uses.yaml", "shop.max-size: 1");
            await().atMost(PATIENCE).untilAsserted(() -> assertNeeds(listener("gives.yaml")));
            assertThat(context.getBean(Limits.class).maxSize()).isEqualTo(1);
        }
    }

    @Test
    void aRemovedKeyNeedsARestartWhileItsValueIsInUse() {
        String name = "removed.yaml";
        operator.configs().publish(name, "{shop.limit: 1, logging.level.removed: debug}");
        try (var context = start("roster:" + name)) {
            ImportsTest.Shop shop = context.getBean(ImportsTest.Shop.class);
            publish(name, "shop.limit: 1", "logging.level.removed");
            publish(name, "{shop: {limit: 1, banner: a, tags.b.c: d}, logging.level.removed: info}");

            for (int limit = 2; limit <= 3; limit++) {
                String content = "{shop.limit: " + limit + ", logging.level.removed: info}";
                Map<?, ?> report = report(name, operator.configs().publish(name, content));
                // Only newer versions of Spring Cloud reset a bean.
                if (shop.getBanner() == null) {
                    assertNeeds(report);
                } else {
                    assertNeeds(report, "shop.banner", "shop.tags.b.c");
                }
            }
        }
    }

    @Test
    void withoutARefreshEachChangeNeedsARestart() {
        String name = "fixed.yaml";
        operator.configs().publish(name, "shop: {limit: 1, banner: a}");
        try (var context =
                start("roster:" + name, "spring.cloud.refresh.enabled=false", "spring.main.lazy-initialization=true")) {
            publish(name, "shop: {limit: 2}\nnew: 1", "new", "shop.banner", "shop.limit");
            assertThat(context.getEnvironment().getProperty("shop.limit")).isEqualTo("1");

            publishRejected(name, "a: [1");
            publish(name, "# as at the start\nshop: {limit: 1, banner: a}");
        }
    }
}
