// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.client.ConfigName;
import io.roster.client.Configs;
import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import io.roster.spring.RosterAutoConfiguration;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.MapPropertySource;

/** Small applications that import configurations from a real server. */
class ImportsTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @RegisterExtension
    static final RosterExtension roster = new RosterExtension();

    private final RosterClient operator =
            RosterClient.builder().servers(roster.address()).timeout(PATIENCE).build();
    private final Configs configs = operator.configs();

    @ConfigurationProperties("shop")
    public static class Shop {
        private final Map<String, String> tags = new HashMap<>();
        private String banner;
        private int limit;

        public Map<String, String> getTags() {
            return tags;
        }

        public String getBanner() {
            return banner;
        }

        public void setBanner(String banner) {
            this.banner = banner;
        }

        public int getLimit() {
            return limit;
        }

        public void setLimit(int limit) {
            this.limit = limit;
        }
    }

    @ConfigurationProperties("fixed")
    record Fixed(int size) {}

    static class Pool {
        @Value("${pool.idle:0}")
        private int idle;

        private final int size;

        Pool(int size) {
            if (size < 0) {
                throw new IllegalArgumentException("negative pool");
            }
            this.size = size;
        }

        public int size() {
            return size;
        }
    }

    @ImportAutoConfiguration({
        RosterAutoConfiguration.class,
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class,
        PropertyPlaceholderAutoConfiguration.class
    })
    @EnableConfigurationProperties({Shop.class, Fixed.class})
    static class Application {
        @Value("${threads:1}")
        private int threads;

        @Bean
        @RefreshScope
        Pool pool(@Value("${pool.size:1}") int size) {
            return new Pool(size);
        }
    }

    @AfterEach
    void close() {
        operator.close();
    }

    private static SpringApplicationBuilder application() {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties("roster.timeout=1m", "spring.main.banner-mode=off", "spring.application.name=shop");
    }

    private static ConfigurableApplicationContext start(String imports, String... properties) {
        return application()
                .properties(properties)
                .run("--roster.server=" + roster.address(), "--spring.config.import=" + imports);
    }

    private static String listeners(String name) throws Exception {
        return call("ListListeners", "{'key': {'dataId': '" + name + "'}}");
    }

    private static String call(String method, String json) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + roster.address() + "/roster.v1.Config/" + method))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private void publish(String name, String content, String... reported) {
        long revision = configs.publish(name, content);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(listeners(name))
                        .contains("\"" + revision + "\"")
                        .contains(reported));
    }

    @Test
    void aRejectedContentIsReportedAndChangesNothing() {
        configs.publish("rejected.yaml", "shop.limit: 8");
        Map<String, String> reasons = Map.of(
                "shop.limit: 1O",
                "shop.limit",
                "fixed.size: x",
                "fixed.size",
                "threads: x",
                "threads",
                "pool.idle: x",
                "pool.idle",
                "pool.size: -1",
                "negative pool",
                "logging.level.shop: dbug",
                "logging.level.shop",
                "logging.group.shop[1]: a",
                "logging.group.shop",
                "spring.main.banner-mode: nope",
                "spring.main.banner-mode",
                "a: [1",
                "line 4");
        try (var context = start("roster:rejected.yaml")) {
            Shop shop = context.getBean(Shop.class);
            reasons.forEach((mistake, reason) -> {
                publish(
                        "rejected.yaml",
                        "shop: {banner: new, tags.a: b}\nlogging.level.rejected: debug\n---\n" + mistake,
                        "REJECTED",
                        reason);

                assertThat(LoggerFactory.getLogger("rejected").isDebugEnabled())
                        .as(mistake)
                        .isFalse();

                assertThat(context.getEnvironment().getProperty("shop.limit"))
                        .as(mistake)
                        .isEqualTo("8");
                assertThat(context.getEnvironment().getProperty("shop.banner"))
                        .as(mistake)
                        .isNull();
                assertThat(shop.getLimit()).as(mistake).isEqualTo(8);
                assertThat(shop.getBanner()).as(mistake).isNull();
                assertThat(shop.getTags()).as(mistake).isEmpty();
                // The actuator's health is DOWN while there are errors.
                assertThat(context.getBean(ConfigurationPropertiesRebinder.class)
                                .getErrors())
                        .isEmpty();
                assertThat(context.getBean(org.springframework.cloud.context.scope.refresh.RefreshScope.class)
                                .getErrors())
                        .isEmpty();
                assertThat(context.getBean(Pool.class).size()).isEqualTo(1);
            });
            assertThat(context.getBean(ContextRefresher.class).refresh()).isEmpty();

            publish("rejected.yaml", "shop.limit: 8", "APPLIED");
            publish("rejected.yaml", "shop.limit: 9\n---\npool.size: 2", "APPLIED");
            assertThat(shop.getLimit()).isEqualTo(9);
            assertThat(context.getBean(Pool.class).size()).isEqualTo(2);
            publish("rejected.yaml", "shop.limit: 8", "APPLIED");
            assertThat(context.getBean(Pool.class).size()).isEqualTo(1);
        }
        await().atMost(PATIENCE).until(() -> !listeners("rejected.yaml").contains("shop"));
    }

    @Test
    void aContentThatFailsTheStartIsNotCached(@TempDir Path cache) throws IOException {
        String[] arguments = {
            "--roster.server=" + roster.address(),
            "--spring.config.import=roster:start.yaml",
            "--roster.cache.enabled=true",
            "--roster.cache.directory=" + cache
        };
        configs.publish("start.yaml", "shop.limit: 8");
        application().run(arguments).close();
        assertThatThrownBy(() -> application().properties("pool.size=-1").run(arguments))
                .hasRootCauseMessage("negative pool");
        configs.publish("start.yaml", "shop.limit: 1O");
        assertThatThrownBy(() -> application().run(arguments))
                .hasRootCauseInstanceOf(NumberFormatException.class)
                .cause()
                .isInstanceOfSatisfying(
                        BindException.class,
                        failure -> assertThat(failure.getProperty().getOrigin().toString())
                                .contains("start.yaml"));

        assertCached(cache, "limit: 8");
    }

    @Test
    void aRejectedCanaryIsRolledBackAndAnAppliedOneIsNotCached(@TempDir Path cache) throws Exception {
        String key = "'key': {'dataId': 'canary.yaml'}";
        String rollout = "{'steps': '100%:10m', 'publish': {" + key + ", 'content': 'shop.limit: ";
        configs.publish("canary.yaml", "shop.limit: 8");
        try (var context = application()
                .run(
                        "--roster.server=" + roster.address(),
                        "--spring.config.import=roster:canary.yaml",
                        "--roster.cache.enabled=true",
                        "--roster.cache.directory=" + cache)) {
            assertThat(call("StartRollout", rollout + "1O'}}")).contains("STATE_");
            await().atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(call("GetRollout", "{" + key + "}")).contains("WITHDRAWN", "shop.limit"));

            assertThat(call("StartRollout", rollout + "10'}}")).contains("RUNNING");
            await().atMost(PATIENCE)
                    .until(() -> context.getBean(Shop.class).getLimit() == 10
                            && listeners("canary.yaml").contains("APPLIED"));
        }
        assertCached(cache, "limit: 8");
    }

    private static void startRollout(String name, String content) throws Exception {
        assertThat(call(
                        "StartRollout",
                        "{'steps': '100%%:10m', 'publish': {'key': {'dataId': '%s'}, 'content': '%s'}}"
                                .formatted(name, content)))
                .contains("RUNNING");
    }

    private static void abortRollout(String name) throws Exception {
        assertThat(call("EndRollout", "{'key': {'dataId': '" + name + "'}}")).contains("WITHDRAWN");
    }

    /** Returns when the refresh has ended. */
    private static void awaitLimit(ConfigurableApplicationContext context, int limit) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            synchronized (context.getBean(ContextRefresher.class)) {
                assertThat(context.getBean(Shop.class).getLimit()).isEqualTo(limit);
            }
        });
    }

    @Test
    void profileVariantsTakeTheirValuesWithThem() throws Exception {
        configs.publish("gone.yaml", "shop.limit: 1");
        configs.publish("gone-prod.yaml", "shop.limit: 2");
        try (var context = start(
                "roster:gone.yaml,optional:roster:extra.yaml",
                "spring.profiles.active=prod",
                "roster.config.import-profiles=true")) {
            configs.delete(ConfigName.of("gone-prod.yaml"));
            awaitLimit(context, 1);

            startRollout("gone-prod.yaml", "{shop: {limit: 3, banner: new, tags.a: b}, logging.level.gone: debug}");
            awaitLimit(context, 3);
            assertThat(LoggerFactory.getLogger("gone").isDebugEnabled()).isTrue();
            abortRollout("gone-prod.yaml");
            awaitLimit(context, 1);
            assertThat(context.getBean(Shop.class).getBanner()).isNull();
            assertThat(context.getBean(Shop.class).getTags()).isEmpty();
            assertThat(LoggerFactory.getLogger("gone").isDebugEnabled()).isFalse();

            configs.publish("extra.yaml", "shop.limit: 4");
            awaitLimit(context, 4);
            configs.delete(ConfigName.of("extra.yaml"));
            startRollout("extra.yaml", "shop.limit: 5");
            awaitLimit(context, 5);
            abortRollout("extra.yaml");
            awaitLimit(context, 4);
        }
    }

    @Test
    void aDeletedConfigurationLeavesItsStableValuesButNoCanary() throws Exception {
        configs.publish("kept.yaml", "shop.limit: 1");
        try (var context = start("roster:kept.yaml")) {
            startRollout("kept.yaml", "shop: {limit: 2, banner: new}");
            awaitLimit(context, 2);
            configs.delete(ConfigName.of("kept.yaml"));
            awaitLimit(context, 1);
            assertThat(context.getBean(Shop.class).getBanner()).isNull();

            startRollout("kept.yaml", "shop.limit: 3");
            awaitLimit(context, 3);
            publish("kept.yaml", "shop.limit: 3", "APPLIED");
            configs.delete(ConfigName.of("kept.yaml"));
            startRollout("kept.yaml", "shop.limit: 4");
            awaitLimit(context, 4);
            abortRollout("kept.yaml");
            awaitLimit(context, 3);
        }
    }

    @Test
    void aRejectedContentIsTriedAgainWhenAnotherImportChanges() {
        configs.publish("needs.yaml", "shop.limit: 2");
        try (var context = start("roster:needs.yaml,optional:roster:gives.yaml")) {
            publish("needs.yaml", "shop.limit: ${given}", "REJECTED");
            publish("gives.yaml", "given: 7", "APPLIED");

            awaitLimit(context, 7);
            await().atMost(PATIENCE).until(() -> listeners("needs.yaml").contains("APPLIED"));
        }
    }

    @Test
    void theApplicationsNeverRefreshableBeansStaySo() {
        configs.publish("never.yaml", "shop.limit: 1");
        try (var context = start("roster:never.yaml")) {
            publish("never.yaml", "shop.limit: 2", "APPLIED");
            publish(
                    "never.yaml",
                    "shop.limit: 3\nspring.cloud.refresh.never-refreshable: " + Shop.class.getName(),
                    "NEEDS_RESTART",
                    "shop.limit");

            assertThat(context.getBean(Shop.class).getLimit()).isEqualTo(2);
        }
    }

    private static void assertCached(Path cache, String content) throws IOException {
        try (Stream<Path> files = Files.walk(cache.resolve("imports"))) {
            assertThat(files.filter(Files::isRegularFile))
                    .singleElement()
                    .satisfies(file -> assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .contains(content));
        }
    }

    @Test
    void aRunnerThatDoesNotReturnHoldsNoChangeBack() {
        configs.publish("runner.yaml", "shop.limit: 1");
        ApplicationRunner waiting = arguments -> publish("runner.yaml", "shop.limit: 2", "APPLIED");
        var brief = new MapPropertySource("brief", Map.of("roster.timeout", "100ms"));
        try (var context = application()
                .initializers(starting -> {
                    starting.getEnvironment().getPropertySources().addFirst(brief);
                    starting.getBeanFactory().registerSingleton("runner", waiting);
                })
                .run("--roster.server=" + roster.address(), "--spring.config.import=roster:runner.yaml")) {
            assertThat(context.getBean(Shop.class).getLimit()).isEqualTo(2);
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void theClientLogsTheWarningsOfAPublish(CapturedOutput output) {
        configs.publish("broken.yaml", "a: [1");

        assertThat(output).containsPattern("broken.yaml was published with a warning: .*line 1");
    }

    @Test
    void profilesAreImportedOnRequest() {
        configs.publish("base.yaml", "a: base\nb: base\nc: base");
        configs.publish("base-prod.yaml", "b: prod\nc: prod");
        String profiles = "spring.profiles.active=prod,east";
        try (var plain = start("roster:base.yaml", profiles);
                var context = start("roster:base.yaml", profiles, "roster.config.import-profiles=true")) {
            publish("base-east.yaml", "c: east", "APPLIED");

            assertThat(context.getEnvironment().resolvePlaceholders("${a} ${b} ${c}"))
                    .isEqualTo("base prod east");
            assertThat(plain.getEnvironment().getProperty("c")).isEqualTo("base");
        }
    }

    @Test
    void jsonAndXmlAreRead(@TempDir Path folder) throws IOException {
        configs.publish("a.json", "{\n\t\"j\"\n\t:{\n\t\t\"url\":\"a:\\/b\\\"😀\", \"list\":[1,\t2]}\n}");
        configs.publish("a.xml", "<x id='7'><!-- no --><name>世界</name><host>a</host><host>b</host></x>");
        configs.publish(
                "b.xml",
                "<!DOCTYPE properties SYSTEM '%s'><properties><entry key='p.q'>r</entry></properties>"
                        .formatted(folder.resolve("missing.dtd").toUri()));
        try (var context = start("roster:a.json,roster:a.xml,roster:b.xml")) {
            assertThat(context.getEnvironment()
                            .resolvePlaceholders("${j.url} ${j.list[1]} ${x.id} ${x.name} ${x.host[1]} ${p.q}"))
                    .isEqualTo("a:/b\"😀 2 7 世界 b r");

            URI file = Files.writeString(folder.resolve("private"), "text").toUri();
            publish("a.xml", "<!DOCTYPE x [<!ENTITY e SYSTEM '" + file + "'>]><x>&e;</x>", "REJECTED");
        }
    }

    @Test
    void aGroupParameterIsRejectedWithTheRightName() {
        assertThatThrownBy(() -> start("optional:roster:a.yaml?refreshEnabled=true&group=X"))
                .hasMessageContaining("expected: roster:X/a.yaml");
    }

    @Test
    void anOptionalImportFollowsAServerThatIsSetLate() {
        var late = new MapPropertySource("late", Map.of("roster.server", roster.address()));
        try (var context = application()
                .initializers(starting ->
                        starting.getEnvironment().getPropertySources().addFirst(late))
                .run("--roster.server=", "--spring.config.import=optional:roster:late.yaml")) {
            publish("late.yaml", "shop.limit: 3", "APPLIED");

            assertThat(context.getBean(Shop.class).getLimit()).isEqualTo(3);
        }
    }
}
