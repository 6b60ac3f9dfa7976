// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.imports;

import jakarta.annotation.PreDestroy;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Lazy;
import org.springframework.beans.factory.InitializingBean;
import java.util.concurrent.Executors;
import java.util.concurrent.ExecutorService;
import static org.assertj.core.api.Assertions.assertThat;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.junit.jupiter.api.Test;
import org.springframework.aop.TargetSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.annotation.Scope;
import org.springframework.web.context.request.RequestScope;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.aop.framework.ProxyFactory;
import java.lang.reflect.Proxy;
import jakarta.annotation.PostConstruct;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.web.MockHttpServletRequest;
import org.slf4j.LoggerFactory;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.springframework.beans.factory.FactoryBean;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.context.event.EventListener;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.junit.jupiter.params.provider.EnumSource;
import java.time.Duration;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.context.annotation.Bean;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.util.Assert;

/** A bean that no content could refresh is no verdict on a new content. */
@ExtendWith(OutputCaptureExtension.class)
class UnrefreshableBeansTest extends ReportingTests {

    interface Sized {
        int size();
    }

    static class Pool implements Sized, InitializingBean, DisposableBean {
        private int size;
        private boolean isDestroyed;

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public void afterPropertiesSet() {
            isDestroyed = false;
        }

        @Override
        public void destroy() {
            isDestroyed = true;
        }
    }

    /** The ways in which libraries put another object in the place of a bean. */
    enum Wrapping {
        DECORATOR {
            @Override
            Object around(Pool pool) {
                return (Sized) pool::size;
            }
        },
        JDK_PROXY {
            @Override
            Object around(Pool pool) {
                return Proxy.newProxyInstance(
                        Pool.class.getClassLoader(),
                        new Class<?>[] {Sized.class, DisposableBean.class},
                        (proxy, method, arguments) -> {
                            method.setAccessible(true);
                            return method.invoke(pool, arguments);
                        });
            }
        },
        PROXY_WITH_A_HIDDEN_TARGET {
            @Override
            Object around(Pool pool) {
                ProxyFactory proxies = new ProxyFactory();
                proxies.setProxyTargetClass(true);
                proxies.setTargetSource(new TargetSource() {
                    @Override
                    public Class<?> getTargetClass() {
                        return Pool.class;
                    }

                    @Override
                    public Object getTarget() {
                        return pool;
                    }

                    /** Spring Boot 3.2 has no default for this method and the next. */
                    @Override
                    public boolean isStatic() {
                        return false;
                    }

                    @Override
                    public void releaseTarget(Object target) {}
                });
                return proxies.getProxy();
            }
        },
        SUBCLASS_WITH_A_COPY {
            @Override
            Object around(Pool pool) {
                int copied = pool.size;
                return new Pool() {
                    @Override
                    public int size() {
                        return copied;
                    }
                };
            }
        };

        abstract Object around(Pool pool);
    }

    static class DeclaredAsClass {
        @Bean
        @ConfigurationProperties("db")
        Pool db() {
            return new Pool();
        }
    }

    static class DeclaredAsInterface {
        @Bean
        @ConfigurationProperties("db")
        Sized db() {
            return new Pool();
        }
    }

    static class PoolFactory implements FactoryBean<Sized> {
        private int size;

        public void setSize(int size) {
            this.size = size;
        }

        @Override
        public Sized getObject() {
            int copied = size;
            return () -> copied;
        }

        @Override
        public Class<?> getObjectType() {
            return Sized.class;
        }
    }

    static class MadeByFactory {
        @Bean
        @ConfigurationProperties("db")
        PoolFactory db() {
            return new PoolFactory();
        }
    }

    static class Engine implements Sized {
        private int size;
        private boolean isStarted;

        @PostConstruct
        void start() {
            Assert.state(!isStarted, "the engine has started already");
            isStarted = true;
        }

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }

        @Override
        public int size() {
            return size;
        }
    }

    static class StartedOnce {
        @Bean
        @ConfigurationProperties("db")
        Engine db() {
            return new Engine();
        }
    }

    static class Sealed {
        private int size;
        private boolean isStarted;

        @PostConstruct
        void start() {
            isStarted = true;
        }

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            Assert.state(!isStarted, "it has started already");
            this.size = size;
        }
    }

    static class Worker {
        private final ExecutorService thread = Executors.newSingleThreadExecutor();
        private int size;

        public void setSize(int size) {
            this.size = size;
        }

        @PreDestroy
        void stop() {
            thread.shutdown();
        }
    }

    static class Listener extends Engine implements Lifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return true;
        }
    }

    static class Running {
        @Bean
        @ConfigurationProperties("sealed")
        Sealed sealed() {
            return new Sealed();
        }

        @Bean
        @ConfigurationProperties("worker")
        Worker worker() {
            return new Worker();
        }

        @Bean
        @ConfigurationProperties("listener")
        Listener listener() {
            return new Listener();
        }

        @Bean
        @Lazy
        @ConfigurationProperties("lazy")
        Pool lazy() {
            return new Pool();
        }
    }

    static class PerRequest {
        @Bean
        static BeanFactoryPostProcessor requestScope() {
            return factory -> factory.registerScope("request", new RequestScope());
        }

        @Bean
        @Scope(value = "request", proxyMode = ScopedProxyMode.TARGET_CLASS)
        @ConfigurationProperties("db")
        Pool db() {
            return new Pool();
        }
    }

    static class NeededEarly extends DeclaredAsClass {
        @Bean
        static BeanPostProcessor watcher(Pool db) {
            return new BeanPostProcessor() {};
        }
    }

    static class Scheduling {
        @Bean
        @ConfigurationProperties("jobs")
        ThreadPoolTaskScheduler jobs() {
            return new ThreadPoolTaskScheduler();
        }
    }

    static class BrokenListener {
        @EventListener
        void onChange(EnvironmentChangeEvent event) {
            throw new IllegalStateException("this listener knows no refresh");
        }
    }

    static class CreatedOnce {
        private boolean hasCreated;

        @Bean
        @RefreshScope
        Engine engine() {
            Assert.state(!hasCreated, "the engine's port is in use");
            hasCreated = true;
            return new Engine();
        }
    }

    private final AtomicReference<Pool> original = new AtomicReference<>();

    private SpringApplicationBuilder wrapping(Class<?> beans, Function<Pool, Object> wrapper) {
        return application(ImportsTest.Application.class, beans)
                .initializers(context -> context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
                    @Override
                    public Object postProcessAfterInitialization(Object bean, String name) {
                        if (bean instanceof Pool pool && original.compareAndSet(null, pool)) {
                            return wrapper.apply(pool);
                        }
                        return bean;
                    }
                }));
    }

    private ConfigurableApplicationContext start(SpringApplicationBuilder application, String name) {
        operator.configs().publish(name, "{db.size: 1, shop.limit: 1}");
        return application.run("--spring.config.import=roster:" + name);
    }

    private ConfigurableApplicationContext start(Class<?> beans, String name) {
        return start(application(ImportsTest.Application.class, beans), name);
    }

    private static int limit(ConfigurableApplicationContext context) {
        return context.getBean(ImportsTest.Shop.class).getLimit();
    }

    /** The bean "db" keeps its size, while the other keys are applied and a wrong size is rejected. */
    private void assertOnlyDbNeedsARestart(ConfigurableApplicationContext context, String name, CapturedOutput output) {
        publish(name, "{db.size: 1, shop.limit: 2}");
        assertThat(limit(context)).isEqualTo(2);

        publish(name, "{db.size: 2, shop.limit: 3}", "db.size");
        assertThat(limit(context)).isEqualTo(3);

        publishRejected(name, "{db.size: ten, shop.limit: 4}");
        publish(name, "{db.size: 3, shop.limit: 5}", "db.size");
        assertThat(context.getBean("db", Sized.class).size()).isEqualTo(1);

        publish(name, "{db.size: 1, shop.limit: 6}");
        context.getBean(ContextRefresher.class).refresh();
        assertThat(limit(context)).isEqualTo(6);
        assertThat(context.getBean(ConfigurationPropertiesRebinder.class).getErrors()).isEmpty();
        assertThat(output.getAll()).containsOnlyOnce("changes of db need a restart");
    }

    @ParameterizedTest
    @EnumSource
    void aWrappedBeanIsSkipped(Wrapping wrapping, CapturedOutput output) {
        String name = wrapping + ".yaml";
        try (var context = start(wrapping(DeclaredAsClass.class, wrapping::around), name)) {
            assertOnlyDbNeedsARestart(context, name, output);
            assertThat(original.get().isDestroyed).isFalse();
        }
    }

    @Test
    void aWrapperThatHasTheDeclaredTypeHidesNoKeys(CapturedOutput output) {
        try (var context = start(wrapping(DeclaredAsInterface.class, Wrapping.DECORATOR::around), "typed.yaml")) {
            assertOnlyDbNeedsARestart(context, "typed.yaml", output);
            assertThat(original.get().isDestroyed).isFalse();
        }
    }

    @Test
    void theTargetOfSpringsOwnProxyIsRefreshed() {
        try (var context =
                start(wrapping(DeclaredAsClass.class, pool -> new ProxyFactory(pool).getProxy()), "advised.yaml")) {
            publish("advised.yaml", "db.size: 2");
            assertThat(context.getBean("db", Sized.class).size()).isEqualTo(2);
        }
    }

    @Test
    void aBeanThatAPostProcessorNeedsIsRefreshed() {
        try (var context = start(NeededEarly.class, "early.yaml")) {
            publish("early.yaml", "db.size: 2");
            assertThat(context.getBean(Pool.class).size()).isEqualTo(2);
        }
    }

    @Test
    void aFactoryBeanIsSkipped(CapturedOutput output) {
        try (var context = start(MadeByFactory.class, "factory.yaml")) {
            assertOnlyDbNeedsARestart(context, "factory.yaml", output);
        }
    }

    @Test
    void aBeanThatStartsOnlyOnceKeepsItsValues(CapturedOutput output) {
        try (var context = start(StartedOnce.class, "once.yaml")) {
            assertOnlyDbNeedsARestart(context, "once.yaml", output);
        }
    }

    @Test
    void aRunningBeanThatTakesNoFirstValueRejectsNoContent() {
        try (var context = start(Running.class, "sealed.yaml")) {
            publish("sealed.yaml", "{sealed.size: 2, shop.limit: 2}", "sealed.size");
            assertThat(limit(context)).isEqualTo(2);
        }
    }

    @Test
    void whatNoInitMethodWouldStartAgainKeepsRunningAndNeedsARestart() {
        try (var context = start(Running.class, "worker.yaml")) {
            publish("worker.yaml", "{worker.size: 2, listener.size: 2}", "listener.size", "worker.size");

            assertThat(context.getBean(Worker.class).thread.isShutdown()).isFalse();
            assertThat(context.getBean(Worker.class).size).isEqualTo(2);
        }
    }

    @Test
    void aBadValueForABeanThatDoesNotExistYetIsRejected() {
        try (var context = start(Running.class, "lazy.yaml")) {
            publishRejected("lazy.yaml", "lazy.size: ten");
            publish("lazy.yaml", "lazy.size: 2");

            assertThat(context.getBean(Pool.class).size()).isEqualTo(2);
        }
    }

    @Test
    void aBeanOfEachRequestIsNotCreatedOutsideOfOne() {
        try (var context = start(PerRequest.class, "request.yaml")) {
            RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(new MockHttpServletRequest()));
            assertThat(context.getBean("db", Sized.class).size()).isEqualTo(1);

            publish("request.yaml", "db.size: 2");
            publishRejected("request.yaml", "db.size: ten");

            RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(new MockHttpServletRequest()));
            assertThat(context.getBean("db", Sized.class).size()).isEqualTo(2);
        } finally {
            RequestContextHolder.resetRequestAttributes();
        }
    }

    @Test
    void aLibrarysBeanGetsItsValuesWithoutBeingDestroyed() {
        try (var context = start(Scheduling.class, "jobs.yaml")) {
            ThreadPoolTaskScheduler jobs = context.getBean(ThreadPoolTaskScheduler.class);
            Future<?> job = jobs.scheduleAtFixedRate(() -> {}, Duration.ofHours(1));

            publish("jobs.yaml", "jobs.pool-size: 3", "jobs.pool-size");

            assertThat(job).isNotDone();
            assertThat(jobs.getScheduledThreadPoolExecutor().getCorePoolSize()).isEqualTo(3);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {BrokenListener.class, CreatedOnce.class})
    void aRefreshThatFailsWithAnyContentRejectsOnlyBadValues(Class<?> beans, CapturedOutput output) {
        String name = beans.getSimpleName() + ".yaml";
        try (var context = start(beans, name)) {
            publish(name, "{db.size: 1, shop.limit: 2, logging.level.unrefreshable: debug}", "shop.limit");
            assertThat(LoggerFactory.getLogger("unrefreshable").isDebugEnabled()).isTrue();

            publishRejected(name, "{db.size: 1, shop.limit: ten}");
            publish(name, "{db.size: 1, shop.limit: 1}", "shop.limit");
            assertThat(context.getEnvironment().getProperty("shop.limit")).isEqualTo("1");
            assertThat(LoggerFactory.getLogger("unrefreshable").isDebugEnabled()).isFalse();
            assertThat(output.getAll()).containsOnlyOnce("a refresh fails with the previous values too");
        }
    }
}
