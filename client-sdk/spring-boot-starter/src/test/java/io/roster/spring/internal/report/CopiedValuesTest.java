// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.refresh.Placeholders;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.ApplicationObjectSupport;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/** Each application has the properties bean {@link Shop}, and one way of using it. */
class CopiedValuesTest {

    @ParameterizedTest
    @ValueSource(
            classes = {
                InLambda.class,
                InMethodReference.class,
                InAnonymousClass.class,
                InConfigurer.class,
                InCallbackOfConfiguration.class,
                InRunner.class,
                InCreatedRunner.class,
                InSmartSingleton.class,
                InListener.class,
                InSuperclass.class,
                InMethodOfTheBean.class,
                InAnotherBean.class,
                InExpression.class,
                InInitCallback.class,
                InTask.class,
                InPrototype.class,
                InScopedConfiguration.class,
                InScopedRunner.class,
                FromScopedField.class,
                FromScopedConstructor.class
            })
    void aValueThatTheStartupCanReadCountsAsCopied(Class<?> application) {
        assertThat(copiedBy(application)).contains("shop.size").doesNotContain("shop", "shop.limit");
    }

    @ParameterizedTest
    @ValueSource(classes = {ByReflection.class, ByReflectionFromAField.class})
    void aBeanThatIsPassedToALibraryCountsAsAWhole(Class<?> application) {
        assertThat(copiedBy(application)).contains("shop");
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                OnDemand.class,
                CreatesComponent.class,
                CallbackOnDemand.class,
                LogsTheBean.class,
                ScopedOnDemand.class
            })
    void aGetterThatIsCalledOnDemandCopiesNothing(Class<?> application) {
        assertThat(copiedBy(application)).isEmpty();
    }

    private static Stream<String> copiedBy(Class<?> application) {
        try (var context = new AnnotationConfigApplicationContext()) {
            context.registerBean("shop", Shop.class);
            context.getBeanFactory().registerScope("refresh", new SimpleThreadScope());
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("test", Map.of("shop.size", 1, "shop.limit", 2)));
            context.registerBean("application", application);
            context.refresh();
            Set<String> texts =
                    Placeholders.of(context.getBeanFactory(), "application").texts();
            PropertyValues values = new PropertyValues(context.getEnvironment().getPropertySources());
            return new CopiedValues(context.getBeanFactory(), List.of(CopiedValuesTest.class.getPackageName()), values)
                    .find(texts).stream().map(Object::toString);
        }
    }

    /** A refresh runs its init method again. */
    @Configuration(proxyBeanMethods = false)
    @ConfigurationProperties("shop")
    public static class Shop implements InitializingBean {
        private int size;
        private int limit;

        public int getSize() {
            return size;
        }

        public int getLimit() {
            return limit;
        }

        StringBuilder create() {
            return new StringBuilder(size);
        }

        @Override
        public void afterPropertiesSet() {
            limit = Math.max(limit, size);
        }
    }

    static class InLambda {
        @Bean
        IntSupplier size(Shop shop) {
            return () -> shop.getSize() + 1;
        }
    }

    static class InMethodReference {
        @Bean
        IntSupplier size(Shop shop) {
            return shop::getSize;
        }
    }

    static class InAnonymousClass {
        @Bean
        Object size(Shop shop) {
            return new Object() {
                @Override
                public String toString() {
                    return "size " + shop.getSize();
                }
            };
        }
    }

    record InConfigurer(Shop shop) implements SchedulingConfigurer {
        @Override
        public void configureTasks(ScheduledTaskRegistrar tasks) {
            shop.getSize();
        }
    }

    @Configuration(proxyBeanMethods = false)
    record InCallbackOfConfiguration(Shop shop) implements InfoContributor {
        @Override
        public void contribute(Info.Builder info) {
            info.withDetail("size", shop.getSize());
        }
    }

    record InRunner(Shop shop) implements ApplicationRunner {
        @Override
        public void run(ApplicationArguments arguments) {
            shop.getSize();
        }

        int limit() {
            return shop.getLimit();
        }
    }

    static class InCreatedRunner {
        @Bean
        List<ApplicationRunner> runners(Shop shop) {
            return List.of(new InRunner(shop));
        }
    }

    record InSmartSingleton(Shop shop) implements SmartInitializingSingleton {
        @Override
        public void afterSingletonsInstantiated() {
            shop.getSize();
        }
    }

    record InListener(Shop shop) {
        @EventListener(ApplicationReadyEvent.class)
        void warmUp() {
            shop.getSize();
        }

        @EventListener(String.class)
        void onOrder() {
            shop.getLimit();
        }
    }

    static class Sized {
        final int size;

        Sized(Shop shop) {
            size = shop.getSize();
        }
    }

    static class InSuperclass extends Sized {
        InSuperclass(Shop shop) {
            super(shop);
        }
    }

    static class InMethodOfTheBean {
        @Bean
        StringBuilder buffer(Shop shop) {
            return shop.create();
        }
    }

    interface Sizes {
        int size();
    }

    @Import(OnDemand.class)
    static class InAnotherBean {
        @Bean
        StringBuilder buffer(Sizes sizes) {
            return new StringBuilder(sizes.size());
        }
    }

    record InExpression(@Value("#{@shop.size}") int size) {}

    /** Its superclass calls this method once, as that of a servlet filter does. */
    static class InInitCallback extends ApplicationObjectSupport {
        @Autowired
        Shop shop = new Shop();

        @Override
        protected void initApplicationContext() {
            shop.getSize();
        }
    }

    record Task(Shop shop) implements Runnable {
        @Override
        public void run() {
            shop.getSize();
        }
    }

    static class InTask {
        @Bean
        Thread worker(Shop shop) {
            return new Thread(new Task(shop));
        }
    }

    static class InPrototype {
        @Bean
        @Scope("prototype")
        Sized sized(Shop shop) {
            return new Sized(shop);
        }

        @Bean
        List<Sized> all(Sized sized) {
            return List.of(sized);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @RefreshScope
    static class InScopedConfiguration {
        @Value("${shop.size}")
        int size;

        @Value("${shop.limit}")
        int limit;

        @Bean
        List<Integer> sizes() {
            return List.of(size);
        }
    }

    @RefreshScope
    static class InScopedRunner implements ApplicationRunner {
        @Autowired
        Shop shop = new Shop();

        @Override
        public void run(ApplicationArguments arguments) {
            shop.getSize();
        }
    }

    @RefreshScope
    static class ScopedOnDemand implements Sizes {
        @Value("${shop.size}")
        int size;

        @Value("${shop.limit}")
        int limit;

        @Override
        public int size() {
            return size;
        }
    }

    @Import(ScopedOnDemand.class)
    static class FromScopedField {
        @Bean
        List<Integer> sizes(Sizes holder) {
            return List.of(holder.size());
        }
    }

    static class FromScopedConstructor {
        @Bean
        @RefreshScope
        Holder holder(@Value("${shop.size}") int size) {
            return new Holder(size);
        }

        @Bean
        List<Integer> sizes(Holder holder) {
            return List.of(holder.size());
        }
    }

    static class Holder {
        private final int size;

        Holder(int size) {
            this.size = size;
        }

        int size() {
            return size;
        }
    }

    record LogsTheBean(Shop shop) implements InitializingBean {
        @Override
        public void afterPropertiesSet() {
            LoggerFactory.getLogger(LogsTheBean.class).debug("started with {}", shop);
        }
    }

    static class ByReflection {
        @Bean
        Object copy(Shop shop) {
            Object copy = new Object();
            BeanUtils.copyProperties(shop, copy);
            return copy;
        }
    }

    record ByReflectionFromAField(Shop shop) implements InitializingBean {
        @Override
        public void afterPropertiesSet() {
            BeanUtils.copyProperties(shop, new Object());
        }
    }

    static class OnDemand implements Sizes {
        private final Shop shop;
        final List<String> names;

        OnDemand(Shop shop) {
            this.shop = Objects.requireNonNull(shop);
            this.names = List.of("a");
        }

        @Override
        public int size() {
            return Stream.of(1).mapToInt(each -> each * shop.getSize()).sum();
        }

        int limit() {
            return shop.getLimit();
        }
    }

    static class CreatesComponent {
        @Bean
        Sizes sizes(Shop shop) {
            return new OnDemand(shop);
        }
    }

    /** Like a filter or an interceptor. */
    record CallbackOnDemand(Shop shop) implements InfoContributor {
        @Override
        public void contribute(Info.Builder info) {
            info.withDetail("size", shop.getSize());
        }
    }
}
