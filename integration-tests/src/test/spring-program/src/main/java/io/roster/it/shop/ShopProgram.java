// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.shop;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A service that uses Spring Cloud's discovery, registration and refresh, and names no registry. */
@SpringBootApplication(proxyBeanMethods = false)
public class ShopProgram {

    public static void main(String[] arguments) {
        SpringApplication.run(ShopProgram.class, arguments);
        System.out.println("STARTED");
    }

    @Bean
    @LoadBalanced
    RestClient.Builder calls() {
        return RestClient.builder();
    }

    @RefreshScope
    @RestController
    static class Endpoints {

        private final RestClient others;
        private final String greeting;

        Endpoints(RestClient.Builder calls, Registration own, @Value("${greeting}") String greeting) {
            this.others = calls.build();
            this.greeting = greeting + " from " + own.getServiceId();
        }

        @GetMapping("/greeting")
        String greeting() {
            return greeting;
        }

        @GetMapping("/order")
        String order() {
            return greeting + ", "
                    + others.get().uri("http://stock/greeting").retrieve().body(String.class);
        }
    }
}
