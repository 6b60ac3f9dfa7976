// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.spring.RosterAutoConfiguration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.backoff.FixedBackOff;

/** An application reports the values that it uses only after a restart. */
class RestartNeedsTest extends ReportingTests {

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

    private static ConfigurableApplicationContext start(String imports, String... properties) {
        return application(Application.class)
                .properties(properties)
                .run(
                        "--roster.server=" + roster.address(),
                        "--spring.config.import=" + imports,
                        "--server.address=127.0.0.1");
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
                    .contains("to revision " + revision + ", but the application may need a restart for shop.max-size")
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
    void aRemovedKeyLeavesItsBeanAndItsLogger() {
        String name = "removed.yaml";
        operator.configs().publish(name, "{shop: {limit: 1, banner: a, tags.b.c: d}, logging.level.removed: debug}");
        try (var context = start("roster:" + name)) {
            publish(name, "shop.limit: 1");

            assertThat(context.getBean(ImportsTest.Shop.class).getBanner()).isNull();
            assertThat(context.getBean(ImportsTest.Shop.class).getTags()).isEmpty();
            assertThat(LoggerFactory.getLogger("removed").isDebugEnabled()).isFalse();
        }
    }

    static class Copiers {
        @Bean
        @ConfigurationProperties("library")
        FixedBackOff library() {
            return new FixedBackOff();
        }

        @Bean
        String copied(Environment environment) {
            return environment.getProperty("copied.once", "");
        }

        @Bean
        ApplicationListener<EnvironmentChangeEvent> follower(Environment environment) {
            AtomicReference<String> value = new AtomicReference<>(environment.getProperty("copied.again"));
            return event -> value.set(environment.getProperty("copied.again"));
        }
    }

    @Test
    void whatALibraryOrTheStartupMayHaveCopiedNeedsARestartUnlessItIsListed() {
        String name = "doubt.yaml";
        String changed = "library: {interval: 2, unknown: 2}\ncopied: {once: 2, again: 2}\nspring.cloud.x: 2";
        operator.configs().publish(name, "a: 1");
        try (var context = application(Application.class, Copiers.class).run("--spring.config.import=roster:" + name)) {
            // Another class's read, as for a log line, refreshes no copy.
            context.addApplicationListener(event -> context.getEnvironment().getProperty("copied.once"));
            publish(name, changed, "copied.once", "library.interval", "spring.cloud.x");
            assertThat(context.getBean(FixedBackOff.class).getInterval()).isEqualTo(2);

            // A record certainly keeps its value.
            publish(
                    name,
                    changed + "\nshop.max-size: 2\nroster.config.refreshable: library, copied, spring.cloud.x, shop",
                    "shop.max-size");
        }
    }

    @Configuration
    @RefreshScope
    static class Clients {
        @Value("${client.url:}")
        private String url;

        @Bean
        StringBuffer client() {
            return new StringBuffer(url);
        }
    }

    static class Greeter {
        private final String banner;
        private final IntSupplier limit;

        Greeter(ImportsTest.Shop shop) {
            banner = shop.getBanner();
            limit = () -> shop.getLimit();
        }

        @Bean
        Integer tagCount(ImportsTest.Shop shop) {
            return count(shop);
        }

        @Bean
        ApplicationListener<ApplicationReadyEvent> warmUp(Environment environment) {
            return ready -> environment.getProperty("warm.up");
        }

        private static int count(ImportsTest.Shop shop) {
            return shop.getTags().size();
        }
    }

    @Test
    void aValueThatASingletonHasCopiedFromARefreshedBeanNeedsARestart() {
        String name = "copies.yaml";
        operator.configs().publish(name, "shop.banner: a");
        try (var context = application(Application.class, Clients.class, Greeter.class)
                .run("--spring.config.import=roster:" + name)) {
            publish(
                    name,
                    "{shop: {banner: b, limit: 2, tags.a: b}, client.url: b, warm.up: b}",
                    "client.url",
                    "shop.banner",
                    "shop.limit",
                    "shop.tags.a",
                    "warm.up");

            assertThat(context.getBean(Greeter.class).banner).isEqualTo("a");
            assertThat(context.getBean(Greeter.class).limit.getAsInt()).isEqualTo(2);
        }
    }

    static class Required {
        @Value("${mail.host}")
        private String host;

        @Bean
        @ConditionalOnProperty("sms.enabled")
        String sms(@Value("${sms.port}") int port) {
            return host + port;
        }
    }

    @Test
    void aVersionWithoutARequiredKeyIsRejectedUnlessItsBeanGoesToo() {
        String name = "required.yaml";
        operator.configs().publish(name, "{mail.host: a, sms: {enabled: true, port: 1}}");
        try (var context =
                application(Application.class, Required.class).run("--spring.config.import=roster:" + name)) {
            publishRejected(name, "{mail.server: a, sms: {enabled: true, port: 1}}");
            publishRejected(name, "{mail.server: a, sms: {enabled: false, port: 1}}");
            publishRejected(name, "{mail.host: a, sms: {enabled: true}}");
            publishRejected(name, "{mail.host: a, sms: {enabled: true, port: x}}");
            assertThat(context.getEnvironment().getProperty("sms.port")).isEqualTo("1");

            publish(name, "mail.host: a", "sms.enabled", "sms.port");
        }
    }

    @Test
    void aNestedImportComesAndGoesWithItsValues() {
        String name = "outer.yaml";
        operator.configs().publish("inner.yaml", "{shop.limit: 5, field: 5}");
        operator.configs().publish(name, "shop.limit: 1");
        try (var context = start("roster:" + name)) {
            publish(name, "shop.limit: 1\nspring.config.import: roster:inner.yaml", "spring.config.import");
            assertThat(context.getBean(ImportsTest.Shop.class).getLimit()).isEqualTo(5);

            publish(name, "shop.limit: 2");
            assertThat(context.getBean(ImportsTest.Shop.class).getLimit()).isEqualTo(2);
            await().atMost(PATIENCE).until(() -> listener("inner.yaml").isEmpty());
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
