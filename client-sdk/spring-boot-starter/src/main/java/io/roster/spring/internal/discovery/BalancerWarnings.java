// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import java.lang.annotation.Annotation;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Warns about set-ups of Spring Cloud LoadBalancer in which calls fail although Roster has the right instances. It names
 * Spring Cloud's classes only as text, because they may be missing. Thread: any.
 */
public final class BalancerWarnings implements SmartInitializingSingleton {

    private static final Logger log = LoggerFactory.getLogger(BalancerWarnings.class);
    private static final String CLOUD = "org.springframework.cloud.";

    private final ConfigurableApplicationContext context;
    private final AtomicBoolean hasWarnedOfCache = new AtomicBoolean();

    public BalancerWarnings(ConfigurableApplicationContext context) {
        this.context = context;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (!hasBean("client.loadbalancer.LoadBalancerClient")
                && !hasBean("loadbalancer.support.LoadBalancerClientFactory")) {
            usersOfBalancer()
                    .findFirst()
                    .ifPresent(user -> log.warn(
                            "{} cannot call services by name, because the application has no load balancer. Add the dependency spring-cloud-starter-loadbalancer, and do not set spring.cloud.loadbalancer.enabled=false.",
                            user));
        }
    }

    /** Warns once, since the remedy is the same for all services. */
    void onCache(String service) {
        if (!hasWarnedOfCache.getAndSet(true)) {
            log.warn(
                    "the supplier of {} uses Spring's cache of instance lists, so calls keep going to stopped instances until it expires. Set spring.cloud.loadbalancer.cache.enabled=false; Roster's lists are in memory already.",
                    service);
        }
    }

    private Stream<String> usersOfBalancer() {
        ConfigurableListableBeanFactory factory = context.getBeanFactory();
        Stream<String> clients = type("client.loadbalancer.LoadBalanced").stream()
                .map(type -> type.asSubclass(Annotation.class))
                .flatMap(annotation -> Stream.of(factory.getBeanDefinitionNames())
                        .filter(name -> factory.findAnnotationOnBean(name, annotation, false) != null))
                .map(name -> "the @LoadBalanced bean " + name);
        boolean isGateway = hasBean("gateway.config.GatewayProperties")
                || hasBean("gateway.server.mvc.config.GatewayMvcProperties");
        return isGateway ? Stream.concat(clients, Stream.of("the gateway's lb:// routes")) : clients;
    }

    private boolean hasBean(String typeName) {
        return type(typeName)
                .filter(type ->
                        BeanFactoryUtils.beanNamesForTypeIncludingAncestors(context, type, true, false).length > 0)
                .isPresent();
    }

    private Optional<Class<?>> type(String name) {
        ClassLoader loader = context.getClassLoader();
        return ClassUtils.isPresent(CLOUD + name, loader)
                ? Optional.of(ClassUtils.resolveClassName(CLOUD + name, loader))
                : Optional.empty();
    }
}
