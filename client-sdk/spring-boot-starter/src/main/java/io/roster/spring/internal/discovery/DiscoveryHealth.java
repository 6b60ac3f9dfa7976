// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicator;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicatorProperties;
import org.springframework.context.ApplicationListener;

/**
 * Keeps health probes from waiting for a server. Spring Cloud's indicator lists the services, and cannot be overridden
 * by a bean, so this replaces it with one that gets the last known names. Thread: any.
 */
public final class DiscoveryHealth implements BeanPostProcessor, ApplicationListener<InstanceRegisteredEvent<?>> {

    /** By name, because its class needs the actuator. */
    private static final String INDICATOR = "discoveryClientHealthIndicator";

    private final BeanFactory beans;

    public DiscoveryHealth(BeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!name.equals(INDICATOR) || !bean.getClass().equals(DiscoveryClientHealthIndicator.class)) {
            return bean;
        }
        return new DiscoveryClientHealthIndicator(
                new ProbedClient(beans), beans.getBean(DiscoveryClientHealthIndicatorProperties.class));
    }

    /** The indicator begins to list the services after this event. */
    @Override
    public void onApplicationEvent(InstanceRegisteredEvent<?> event) {
        if (beans.containsBean(INDICATOR)) {
            beans.getBean(ServiceNames.class).send();
        }
    }

    private static DiscoveryClient withoutWaiting(DiscoveryClient client) {
        if (client instanceof CompositeDiscoveryClient composite) {
            // It sorts the list.
            return new CompositeDiscoveryClient(new ArrayList<>(composite.getDiscoveryClients().stream()
                    .map(DiscoveryHealth::withoutWaiting)
                    .toList()));
        }
        return client instanceof RosterDiscoveryClient roster ? new Probed(roster) : client;
    }

    /** Before Spring Boot 3.4, the interface has no default for any of these methods. */
    private record ProbedClient(BeanFactory beans) implements ObjectProvider<DiscoveryClient> {

        @Override
        public DiscoveryClient getObject() {
            return withoutWaiting(beans.getBean(DiscoveryClient.class));
        }

        @Override
        public DiscoveryClient getObject(Object... arguments) {
            return getObject();
        }

        @Override
        public DiscoveryClient getIfAvailable() {
            return getObject();
        }

        @Override
        public DiscoveryClient getIfUnique() {
            return getObject();
        }
    }

    private record Probed(RosterDiscoveryClient client) implements DiscoveryClient {

        @Override
        public String description() {
            return client.description();
        }

        @Override
        public List<ServiceInstance> getInstances(String service) {
            return client.getInstances(service);
        }

        @Override
        public List<String> getServices() {
            return client.knownServices();
        }
    }
}
