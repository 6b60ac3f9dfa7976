// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientConfiguration;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ReactorLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.MethodMetadata;
import org.springframework.util.function.SingletonSupplier;

/** The supplier and the load balancer of one service. They replace Spring Cloud's defaults, but no other beans. */
@Import(LoadBalancerDefaults.Precedence.class)
public final class LoadBalancerDefaults {

    private static final String NO_CACHE = "rosterNoListCache";

    @Bean
    ServiceInstanceListSupplier rosterInstances(ServiceLists lists, ApplicationContext context) {
        String service = String.valueOf(LoadBalancerClientFactory.getName(context.getEnvironment()));
        ServiceInstanceListSupplier others = new OtherInstances(
                service,
                context.getBeanProvider(ReactiveDiscoveryClient.class),
                context.getBeanProvider(DiscoveryClient.class));
        // Other clients may send a request for each lookup.
        LoadBalancerCacheManager cache =
                context.getBeanProvider(LoadBalancerCacheManager.class).getIfAvailable();
        // The load balancer is looked up at the first call, because it may depend on this bean.
        Supplier<Optional<RepeatedInstances>> repetition = SingletonSupplier.of(() -> Optional.ofNullable(
                        context.getBeanProvider(ReactorLoadBalancer.class).getIfUnique())
                .filter(RepeatedInstances::areNeededBy)
                .map(balancer -> new RepeatedInstances()))::obtain;
        return new PushedInstances(
                lists,
                service,
                cache == null ? others : new CachingServiceInstanceListSupplier(others, cache),
                repetition);
    }

    /** {@link Precedence} keeps it only for the suppliers that {@code loadbalancer.configurations} selects. */
    @Bean
    LoadBalancerCacheManager rosterNoListCache() {
        return new NoListCache();
    }

    /** Warns about a cache that the application has set, or has built into a supplier of its own. */
    @Bean
    SmartInitializingSingleton rosterCacheCheck(ApplicationContext context) {
        return () -> {
            ServiceInstanceListSupplier link =
                    context.getBeanProvider(ServiceInstanceListSupplier.class).getIfUnique();
            while (link instanceof DelegatingServiceInstanceListSupplier outer
                    && !(link instanceof CachingServiceInstanceListSupplier)) {
                link = outer.getDelegate();
            }
            if (link instanceof CachingServiceInstanceListSupplier && !context.containsLocalBean(NO_CACHE)) {
                String service = link.getServiceId();
                context.getBeanProvider(BalancerWarnings.class).ifAvailable(warnings -> warnings.onCache(service));
            }
        };
    }

    @Bean
    ReactorServiceInstanceLoadBalancer rosterLoadBalancer(ApplicationContext context) {
        return new WeightedLoadBalancer(
                String.valueOf(LoadBalancerClientFactory.getName(context.getEnvironment())),
                SingletonSupplier.of(() -> context.getBean(ServiceInstanceListSupplier.class))::obtain);
    }

    /** Runs when all beans are defined. Spring Cloud has defined a default only where the application chose nothing. */
    static final class Precedence implements ImportBeanDefinitionRegistrar {

        private static final Set<String> DEFAULT_CACHES =
                Set.of("caffeineLoadBalancerCacheManager", "defaultLoadBalancerCacheManager", NO_CACHE);

        private final Environment environment;

        Precedence(Environment environment) {
            this.environment = environment;
        }

        @Override
        public void registerBeanDefinitions(AnnotationMetadata importer, BeanDefinitionRegistry beans) {
            keepOne(
                    beans,
                    ServiceInstanceListSupplier.class,
                    "rosterInstances",
                    "discoveryClientServiceInstanceListSupplier");
            keepOne(beans, ReactorLoadBalancer.class, "rosterLoadBalancer", "reactorServiceInstanceLoadBalancer");

            boolean hasSupplierOfSpring =
                    names(beans, ServiceInstanceListSupplier.class).anyMatch(name -> isDefinedBySpring(beans, name));
            if (!hasSupplierOfSpring || hasSetCache(beans)) {
                beans.removeBeanDefinition(NO_CACHE);
            }
        }

        /** Whether the application has any property of the cache, or a cache manager of its own. */
        private boolean hasSetCache(BeanDefinitionRegistry beans) {
            return Binder.get(environment)
                            .bind("spring.cloud.loadbalancer.cache", Bindable.mapOf(String.class, String.class))
                            .isBound()
                    || !names(beans, LoadBalancerCacheManager.class).allMatch(DEFAULT_CACHES::contains);
        }

        private static Stream<String> names(BeanDefinitionRegistry beans, Class<?> type) {
            return Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                    (ListableBeanFactory) beans, type, true, false));
        }

        private static void keepOne(BeanDefinitionRegistry beans, Class<?> type, String rosterName, String springName) {
            if (names(beans, type).count() > 1) {
                beans.removeBeanDefinition(isDefinedBySpring(beans, springName) ? springName : rosterName);
            }
        }

        /** Applications often copy the names of Spring's beans from its manual. */
        private static boolean isDefinedBySpring(BeanDefinitionRegistry beans, String name) {
            MethodMetadata method = beans.containsBeanDefinition(name)
                            && beans.getBeanDefinition(name) instanceof AnnotatedBeanDefinition bean
                    ? bean.getFactoryMethodMetadata()
                    : null;
            return method != null
                    && method.getDeclaringClassName().startsWith(LoadBalancerClientConfiguration.class.getName());
        }
    }
}
