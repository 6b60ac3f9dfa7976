// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;
import reactor.netty.http.client.HttpClient;

/** Sends requests through the gateway. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingClass("feign.Feign")
class GatewayProbes {

    @Bean
    Probe requests(Environment environment) {
        return behavior -> {
            String gateway = "http://127.0.0.1:" + environment.getProperty("local.server.port");
            behavior.put("routes", List.of(get(gateway + "/a/1"), get(gateway + "/b/1")));
            behavior.put("discovered route", get(gateway + "/stock/1"));
        };
    }

    private static String get(String url) throws IOException {
        HttpURLConnection call = (HttpURLConnection) URI.create(url).toURL().openConnection();
        try {
            return call.getResponseCode() + " " + call.getHeaderField("Path") + " " + call.getHeaderField("Stage");
        } finally {
            call.disconnect();
        }
    }

    @Component
    @ConditionalOnClass(RouteLocator.class)
    static class Reactive implements Probe {

        private final RouteLocator routes;
        private final HttpClient client;

        Reactive(RouteLocator routes, HttpClient client) {
            this.routes = routes;
            this.client = client;
        }

        @Override
        public void observe(Map<String, Object> behavior) {
            // This throws if the gateway has started with a route that it cannot build.
            routes.getRoutes().blockLast();
            behavior.put(
                    "connections", client.configuration().connectionProvider().maxConnections());
        }
    }
}
