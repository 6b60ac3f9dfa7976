// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.imports;

import static org.assertj.core.api.Assertions.assertThat;

import com.alibaba.druid.pool.DruidDataSource;
import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import jakarta.annotation.PostConstruct;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jasypt.encryption.pbe.StandardPBEStringEncryptor;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.util.Assert;

/** Properties beans of unusual shapes end a refresh as a new start would make them. */
class RebindingTest extends ReportingTests {

    static class Route {
        private final List<String> hops = new ArrayList<>(List.of("direct"));
        private int cost = 1;

        List<String> getHops() {
            return hops;
        }

        int getCost() {
            return cost;
        }

        void setCost(int cost) {
            this.cost = cost;
        }
    }

    record Retry(int times, List<String> on) {}

    static class Pay {
        private final Map<String, String> keys = new LinkedHashMap<>();
        private final Route main = new Route();
        private final int ceiling;
        private volatile List<String> blocked = List.of("default");
        private volatile String host;
        private volatile String url;
        private Route spare;
        private Retry retry = new Retry(3, List.of());
        private int limit;
        private final List<String> open = new ArrayList<>();
        private final Set<String> tags = new TreeSet<>();
        private Integer burst;
        private long timeout = 5_000;
        private String zones;
        private List<String> parsedZones = List.of();
        private String directory = "data";
        private int inits;

        Pay(int ceiling) {
            this.ceiling = ceiling;
        }

        @PostConstruct
        void init() {
            inits++;
            directory = "/srv/" + directory;
            if (main.cost == 1) {
                main.cost = 10 + limit;
            }
            open.add("/health");
            if (limit > ceiling) {
                throw new IllegalArgumentException("the limit is too high");
            }
            if (url == null) {
                url = "http://" + host;
            }
        }

        Map<String, String> getKeys() {
            return keys;
        }

        List<String> getOpen() {
            return open;
        }

        Set<String> getTags() {
            return tags;
        }

        void setTags(Set<String> more) {
            tags.addAll(more);
        }

        int getBurst() {
            return burst == null ? limit : burst;
        }

        void setBurst(int burst) {
            this.burst = burst;
        }

        long getTimeout() {
            return timeout;
        }

        void setTimeout(long seconds) {
            timeout = seconds * 1_000;
        }

        void setDirectory(String directory) {
            this.directory = directory;
        }

        void setZones(String zones) {
            this.zones = zones;
            if (zones != null) {
                parsedZones = List.of(zones.split(","));
            }
        }

        int getFormerLimit() {
            return limit;
        }

        void setFormerLimit(int limit) {
            this.limit = limit;
        }

        Route getMain() {
            return main;
        }

        List<String> getBlocked() {
            return blocked;
        }

        void setBlocked(List<String> blocked) {
            this.blocked = blocked;
        }

        String getHost() {
            return host;
        }

        void setHost(String host) {
            this.host = host;
        }

        String getUrl() {
            return url;
        }

        void setUrl(String url) {
            this.url = url;
        }

        Route getSpare() {
            return spare;
        }

        void setSpare(Route spare) {
            this.spare = spare;
        }

        Retry getRetry() {
            return retry;
        }

        void setRetry(Retry retry) {
            this.retry = retry;
        }

        int getLimit() {
            return limit;
        }

        void setLimit(int limit) {
            this.limit = limit;
        }
    }

    @ConfigurationProperties("blind")
    static class WithoutGetter {
        private String other;

        void setValue(String value) {
            other = value;
        }
    }

    @ConfigurationProperties("range")
    static class Range {
        private int max = 100;
        private int min;

        int getMax() {
            return max;
        }

        void setMax(int max) {
            Assert.isTrue(max >= min, "max is below min");
            this.max = max;
        }

        int getMin() {
            return min;
        }

        void setMin(int min) {
            this.min = min;
        }
    }

    @EnableConfigurationProperties({WithoutGetter.class, Range.class})
    static class Beans {
        @Bean
        @ConfigurationProperties("pay")
        Pay pay() {
            Pay pay = new Pay(100);
            pay.setHost("coded");
            pay.getKeys().put("coded", "0");
            return pay;
        }

        @Bean
        InitializingBean customizer(Pay pay) {
            return () -> pay.getKeys().put("builtin", "0");
        }

        @Bean
        @ConfigurationProperties("free")
        Properties free() {
            Properties free = new Properties();
            free.setProperty("coded", "0");
            return free;
        }
    }

    static class Pool {
        @Bean(initMethod = "init")
        @ConfigurationProperties("druid")
        DruidDataSource druid() {
            return new DruidDataSource();
        }
    }

    @EnableEncryptableProperties
    static class Jasypt {
        @Bean
        StandardPBEStringEncryptor jasyptStringEncryptor() {
            StandardPBEStringEncryptor encryptor = new StandardPBEStringEncryptor();
            encryptor.setPassword("test");
            return encryptor;
        }
    }

    private ConfigurableApplicationContext start(Class<?> beans, String name, String content) {
        operator.configs().publish(name, content);
        return application(ImportsTest.Application.class, beans)
                .properties("roster.config.refreshable=free, pay.keys")
                .run("--spring.config.import=roster:" + name);
    }

    @Test
    void eachVersionGivesTheBeansOfANewStart() {
        List<String> contents = List.of(
                "{pay: {host: a, keys: {coded: 1, x: 1, y: 1}, blocked: [a, b], spare: {cost: 2, hops: [a]}}, free.a: 1}",
                "{pay: {host: b, keys: {y: 1, x: 1}, main: {cost: 3, hops: [a, b]}, spare.cost: 4}, free.coded: 2}",
                "pay: {url: given, keys.X: 1, blocked: [], retry: {times: 1, 'on': [a]}, main.hops: [c]}",
                "pay: {retry.times: 2, spare.hops: [b], burst: 9, timeout: 2, tags: [a, b], open: [/a]}",
                "pay: {former-limit: 2, tags: [a], zones: 'a,b'}",
                "pay: {limit: 2, directory: b}",
                "other: 1");
        try (var running = start(Beans.class, "shapes.yaml", contents.get(0))) {
            Map<String, String> kept = running.getBean(Pay.class).getKeys();
            for (int i = 1; i <= contents.size(); i++) {
                String content = contents.get(i % contents.size());
                publish("shapes.yaml", content);
                publishRejected("shapes.yaml", "{pay: {limit: 101, host: z, keys.z: 1, spare.hops: [z]}, free.z: 1}");
                try (var fresh = start(Beans.class, "fresh.yaml", content)) {
                    Pay expected = fresh.getBean(Pay.class);
                    assertThat(running.getBean(Pay.class))
                            .as(content)
                            .usingRecursiveComparison()
                            .ignoringFields("inits")
                            .isEqualTo(expected);
                    assertThat(kept).as(content).isEqualTo(expected.getKeys());
                    assertThat(running.getBean("free")).as(content).isEqualTo(fresh.getBean("free"));
                }
            }
        }
    }

    @Test
    void anUnchangedBeanAndABeanWithABadValueAreNotTouched() {
        try (var context = start(Beans.class, "same.yaml", "pay: {host: a, limit: 1}")) {
            publish("same.yaml", "pay: {limit: 1, host: '${other}', unknown: 1}\nother: a");
            publishRejected("same.yaml", "pay: {host: b, limit: x}");

            assertThat(context.getBean(Pay.class).inits).isEqualTo(1);
        }
    }

    @Test
    void readersSeeOnlyOldOrNewValues() throws Exception {
        List<String> contents = List.of("pay: {host: a, blocked: [a, b], url: given}", "pay: {host: b, blocked: [c]}");
        try (var context = start(Beans.class, "readers.yaml", contents.get(0))) {
            Pay pay = context.getBean(Pay.class);
            AtomicBoolean isDone = new AtomicBoolean();
            FutureTask<Set<String>> reader = new FutureTask<>(() -> {
                Set<String> seen = new HashSet<>();
                do {
                    Collections.addAll(
                            seen, pay.getHost(), pay.getUrl(), pay.getBlocked().toString());
                } while (!isDone.get());
                return seen;
            });
            new Thread(reader).start();
            try {
                IntStream.rangeClosed(1, 6).forEach(i -> publish("readers.yaml", contents.get(i % 2)));
            } finally {
                isDone.set(true);
            }

            assertThat(reader.get()).isSubsetOf("a", "b", "given", "http://b", "[a, b]", "[c]");
        }
    }

    @Test
    void aRemovedValueWhoseDefaultIsUnknownNeedsARestart() {
        try (var context = start(Beans.class, "blind.yaml", "a: 1")) {
            publish("blind.yaml", "blind.value: a");
            publish("blind.yaml", "a: 1", "blind.value");
            publish("blind.yaml", "a: 2", "blind.value");
            publish("blind.yaml", "blind.value: b");

            assertThat(context.getBean(WithoutGetter.class).other).isEqualTo("b");
        }
    }

    @Test
    void aPoolThatRefusesANewAddressKeepsAllItsValuesUntilARestart() throws SQLException {
        try (var context = start(Pool.class, "druid.yaml", "druid: {url: 'jdbc:h2:mem:a', max-active: 2}")) {
            DruidDataSource pool = context.getBean(DruidDataSource.class);
            publish("druid.yaml", "druid: {url: 'jdbc:h2:mem:a', max-active: 3}", "druid.max-active");
            publish("druid.yaml", "druid: {url: 'jdbc:h2:mem:b', max-active: 4}", "druid.max-active", "druid.url");
            publishRejected("druid.yaml", "druid: {url: 'jdbc:h2:mem:b', max-active: x}");

            assertThat(pool.getMaxActive()).isEqualTo(3);
            try (var connection = pool.getConnection()) {
                assertThat(connection.getMetaData().getURL()).isEqualTo("jdbc:h2:mem:a");
            }
        }
    }

    @Test
    void valuesThatOnlyANewInstanceTakesNeedARestart() {
        try (var context = start(Beans.class, "range.yaml", "range: {min: 1, max: 5}")) {
            publish("range.yaml", "range: {min: 50, max: 60}");
            publish("range.yaml", "range: {min: 1, max: 5}", "range.max", "range.min");
            assertThat(context.getBean(Range.class).getMin()).isEqualTo(50);

            publishRejected("range.yaml", "range.max: -1");
            publish("range.yaml", "range: {min: 1, max: 55}");
        }
    }

    @Test
    void aShutdownWaitsForARunningRefresh() throws Exception {
        try (var context = start(Beans.class, "stop.yaml", "pay.host: a")) {
            Thread closing = new Thread(context::close);
            FutureTask<Map<?, ?>> duringShutdown = new FutureTask<>(() -> {
                closing.start();
                closing.join(500);
                return listener("stop.yaml");
            });
            context.addApplicationListener(event -> {
                if (event instanceof EnvironmentChangeEvent) {
                    duringShutdown.run();
                }
            });

            operator.configs().publish("stop.yaml", "pay.host: b");

            assertThat(duringShutdown.get(1, TimeUnit.MINUTES)).isNotEmpty();
            closing.join();
        }
    }

    @Test
    void jasyptDecryptsANumberBeforeItIsChecked() {
        StandardPBEStringEncryptor encryptor = new Jasypt().jasyptStringEncryptor();
        String fixed = "fixed.size: ENC(" + encryptor.encrypt("7") + ")\n";
        try (var context = start(Jasypt.class, "jasypt.yaml", fixed)) {
            publish("jasypt.yaml", fixed + "shop.limit: ENC(" + encryptor.encrypt("8") + ")");
            publishRejected("jasypt.yaml", fixed + "shop.limit: ENC(" + encryptor.encrypt("x") + ")");

            assertThat(context.getBean(ImportsTest.Shop.class).getLimit()).isEqualTo(8);
        }
    }
}
