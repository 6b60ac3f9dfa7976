// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.SpringBootVersion;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.util.ReflectionUtils;

/** What a refresh needs in Spring Cloud Gateway, on which the starter does not depend. Stateless; thread: any. */
final class GatewayRefresh {

    private static final String SOURCE = "rosterNeverRefreshable";
    private static final String LOCATOR_PROPERTIES = "discoveryLocatorProperties";
    private static final String ROUTE_LOCATOR = "routeDefinitionRouteLocator";
    private static final String PROPERTIES = "gatewayProperties";

    private GatewayRefresh() {}

    /**
     * With Boot 4, Spring Cloud resets a bean before it binds it again. The discovery locator would lose its default
     * predicates, and route every path to the first service.
     */
    static void protectLocator(ConfigurableApplicationContext context) {
        if (!context.containsBean(LOCATOR_PROPERTIES)
                || SpringBootVersion.getVersion().startsWith("3.")) {
            return;
        }
        context.getBeanProvider(ConfigurationPropertiesRebinder.class).ifUnique(rebinder -> {
            MutablePropertySources sources = context.getEnvironment().getPropertySources();
            // This uncovers the application's own entries, which may have changed.
            sources.remove(SOURCE);
            String entries = String.join(",", rebinder.getNeverRefreshable()) + "," + LOCATOR_PROPERTIES;
            sources.addFirst(new MapPropertySource(SOURCE, Map.of("spring.cloud.refresh.never-refreshable", entries)));
        });
    }

    /**
     * Throws if a route in the properties cannot be built: the gateway only logs that, but its next start fails. The
     * public way to build routes would also wait for discovery, and fail with it.
     */
    static void checkRoutes(ConfigurableApplicationContext context) {
        if (!context.containsBean(ROUTE_LOCATOR) || !context.containsBean(PROPERTIES)) {
            return;
        }
        Object locator = context.getBean(ROUTE_LOCATOR);
        BeanWrapper properties = new BeanWrapperImpl(context.getBean(PROPERTIES));
        if (properties.isReadableProperty("failOnRouteDefinitionError")
                && Objects.equals(properties.getPropertyValue("failOnRouteDefinitionError"), true)
                && properties.getPropertyValue("routes") instanceof List<?> routes) {
            for (Object route : routes) {
                Method build = ReflectionUtils.findMethod(locator.getClass(), "convertToRoute", route.getClass());
                if (build != null) {
                    ReflectionUtils.makeAccessible(build);
                    ReflectionUtils.invokeMethod(build, locator, route);
                }
            }
        }
    }
}
