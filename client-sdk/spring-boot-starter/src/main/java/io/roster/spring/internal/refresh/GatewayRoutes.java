// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ReflectionUtils;

/** Checks the routes of Spring Cloud Gateway, on which the starter does not depend. Stateless; thread: any. */
final class GatewayRoutes {

    private static final String ROUTE_LOCATOR = "routeDefinitionRouteLocator";
    private static final String PROPERTIES = "gatewayProperties";

    private GatewayRoutes() {}

    /**
     * Throws if a route in the properties cannot be built: the gateway only logs that, but its next start fails. The
     * public way to build routes would also wait for discovery, and fail with it.
     */
    static void check(ConfigurableApplicationContext context) {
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
