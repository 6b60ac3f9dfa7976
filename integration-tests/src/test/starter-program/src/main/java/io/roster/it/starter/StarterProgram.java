// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.starter;

import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** An application in which nothing names Roster. */
@SpringBootApplication
public class StarterProgram {

    public static void main(String[] arguments) {
        SpringApplication.run(StarterProgram.class, arguments);
        System.out.println("STARTED");
    }

    @Bean
    @LoadBalanced
    RestClient.Builder calls() {
        return RestClient.builder();
    }

    @RestController
    static class Calls {

        private final RestClient others;
        private final DiscoveryClient discovery;
        private final Environment environment;

        Calls(RestClient.Builder calls, DiscoveryClient discovery, Environment environment) {
            this.others = calls.build();
            this.discovery = discovery;
            this.environment = environment;
        }

        @GetMapping("/port")
        String port() {
            return environment.getProperty("local.server.port");
        }

        @GetMapping("/orders")
        String callOrders() {
            return others.get().uri("http://orders/port").retrieve().body(String.class);
        }

        @GetMapping("/services")
        List<String> services() {
            return discovery.getServices().stream()
                    .map(name -> name + "=" + discovery.getInstances(name).size())
                    .toList();
        }
    }

    @RefreshScope
    @RestController
    static class Greeting {

        @Value("${greeting:none} ${name:nobody}")
        private String text;

        @GetMapping("/greeting")
        String text() {
            return text;
        }
    }
}
