// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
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
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.MethodMetadata;
import org.springframework.util.function.SingletonSupplier;

/** The supplier and the load balancer of one service. They replace Spring Cloud's defaults, but no other beans. */
@Import(LoadBalancerDefaults.Precedence.class)
public final class LoadBalancerDefaults {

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

    /** It finds the cache in a chain that the application has built, too. */
    @Bean
    SmartInitializingSingleton rosterCacheCheck(ApplicationContext context) {
        return () -> {
            ServiceInstanceListSupplier link =
                    context.getBeanProvider(ServiceInstanceListSupplier.class).getIfUnique();
            while (link instanceof DelegatingServiceInstanceListSupplier outer
                    && !(link instanceof CachingServiceInstanceListSupplier)) {
                link = outer.getDelegate();
            }
            if (link instanceof CachingServiceInstanceListSupplier) {
                String cause = "the supplier of " + link.getServiceId() + " uses";
                context.getBeanProvider(BalancerWarnings.class).ifAvailable(warnings -> warnings.onCache(cause));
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

        @Override
        public void registerBeanDefinitions(AnnotationMetadata importer, BeanDefinitionRegistry beans) {
            keepOne(
                    beans,
                    ServiceInstanceListSupplier.class,
                    "rosterInstances",
                    "discoveryClientServiceInstanceListSupplier");
            keepOne(beans, ReactorLoadBalancer.class, "rosterLoadBalancer", "reactorServiceInstanceLoadBalancer");
        }

        private static void keepOne(BeanDefinitionRegistry beans, Class<?> type, String rosterName, String springName) {
            String[] all =
                    BeanFactoryUtils.beanNamesForTypeIncludingAncestors((ListableBeanFactory) beans, type, true, false);
            if (all.length > 1) {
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
