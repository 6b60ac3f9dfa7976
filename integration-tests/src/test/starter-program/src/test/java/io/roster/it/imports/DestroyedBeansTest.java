// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.imports;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.Assert;

/** What operators learn if a refresh destroys a bean, and cannot initialize it again. */
class DestroyedBeansTest extends ReportingTests {

    private static final String DESTROYED =
            "restart the application, because a refresh has destroyed beans that cannot be rebuilt: ";

    /** Whether the database accepts new connections. */
    static class Database {
        volatile boolean isUp = true;
    }

    static class Pool {
        private final Database database;
        private int size;
        private volatile boolean isOpen;

        Pool(Database database) {
            this.database = database;
        }

        public void setSize(int size) {
            this.size = size;
        }

        public boolean isOpen() {
            return isOpen;
        }

        @PostConstruct
        void open() {
            Assert.state(database.isUp, "the database is down");
            Assert.state(size < 100, "the pool is too large");
            isOpen = true;
        }

        @PreDestroy
        void shut() {
            isOpen = false;
        }
    }

    static class Singleton {
        @Bean
        @ConfigurationProperties("db")
        Pool connections(Database database) {
            return new Pool(database);
        }
    }

    static class Scoped {
        @Bean
        @RefreshScope
        Pool connections(Database database) {
            return new Pool(database);
        }
    }

    private ConfigurableApplicationContext start(Class<?> beans, String name) {
        operator.configs().publish(name, "{db.size: 1, shop.limit: 1}");
        return application(ImportsTest.Application.class, Database.class, beans)
                .run("--spring.config.import=roster:" + name);
    }

    /** Spring Boot 3 and 4 have the indicator's types in different packages. */
    private static Object health(ConfigurableApplicationContext context, String path) throws Exception {
        Object indicator = context.getBean("rosterHealthIndicator");
        Object health = indicator.getClass().getInterfaces()[0].getMethod("health").invoke(indicator);
        return new SpelExpressionParser().parseExpression(path).getValue(health);
    }

    @Test
    void theRejectionAndTheHealthNameABeanThatStaysDestroyed() throws Exception {
        try (var context = start(Singleton.class, "destroyed.yaml")) {
            context.getBean(Database.class).isUp = false;

            Map<?, ?> report = report(
                    "destroyed.yaml", operator.configs().publish("destroyed.yaml", "{db.size: 2, shop.limit: 2}"));

            assertThat(context.getBean(Pool.class).isOpen()).isFalse();
            assertThat(report.get("state")).isEqualTo("STATE_REJECTED");
            assertThat(report.toString()).contains(DESTROYED + "connections; ", "the database is down");
            assertThat(context.getBean(ImportsTest.Shop.class).getLimit()).isOne();
            assertThat(health(context, "details['destroyedBeans']")).isEqualTo(DESTROYED + "connections");
            assertThat(health(context, "status.code")).isEqualTo("UP");
        }
    }

    @Test
    void neitherARollbackNorALaterVersionHidesADestroyedBean() throws Exception {
        try (var context = start(Singleton.class, "rollback.yaml")) {
            context.getBean(Database.class).isUp = false;
            publishRejected("rollback.yaml", "{db.size: 2, shop.limit: 1}");

            publish("rollback.yaml", "{db.size: 1, shop.limit: 1}", "db.size");
            publish("rollback.yaml", "{db.size: 1, shop.limit: 3}", "db.size");

            assertThat(context.getBean(ImportsTest.Shop.class).getLimit()).isEqualTo(3);
            assertThat(health(context, "details['destroyedBeans']")).isEqualTo(DESTROYED + "connections");
        }
    }

    @Test
    void aBeanThatItsPreviousValuesRebuildIsNotNamed() throws Exception {
        try (var context = start(Singleton.class, "rebuilt.yaml")) {
            Map<?, ?> report = report("rebuilt.yaml", operator.configs().publish("rebuilt.yaml", "db.size: 100"));

            assertThat(context.getBean(Pool.class).isOpen()).isTrue();
            assertThat(report.toString()).contains("the pool is too large").doesNotContain(DESTROYED);
            assertThat(health(context, "details['destroyedBeans']")).isNull();
        }
    }

    @Test
    void aBeanInTheRefreshScopeIsNamedUntilAUseCreatesIt() throws Exception {
        try (var context = start(Scoped.class, "scoped.yaml")) {
            context.getBean(Database.class).isUp = false;
            publish("scoped.yaml", "{db.size: 1, shop.limit: 2}", "shop.limit");
            assertThat(health(context, "details['destroyedBeans']")).isEqualTo(DESTROYED + "connections");

            context.getBean(Database.class).isUp = true;

            assertThat(context.getBean("connections", Pool.class).isOpen()).isTrue();
            assertThat(health(context, "details['destroyedBeans']")).isNull();
        }
    }
}
