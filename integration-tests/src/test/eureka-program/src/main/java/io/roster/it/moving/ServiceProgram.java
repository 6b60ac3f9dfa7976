// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.moving;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** A service that calls others by their names, and names no registry. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class ServiceProgram {

    public static void main(String[] arguments) {
        SpringApplication.run(ServiceProgram.class, arguments);
        System.out.println("STARTED");
    }

    /** The Eureka client would use a load-balanced {@code RestClient.Builder} for its own requests. */
    @Bean
    @LoadBalanced
    RestTemplate calls() {
        return new RestTemplate();
    }

    @RestController
    static class Endpoints {

        private final RestTemplate others;
        private final String port;

        Endpoints(RestTemplate others, @Value("${server.port}") String port) {
            this.others = others;
            this.port = port;
        }

        @GetMapping("/port")
        String port() {
            return port;
        }

        @GetMapping("/call/{service}")
        String call(@PathVariable("service") String service) {
            return port + '>' + others.getForObject("http://" + service + "/port", String.class);
        }
    }
}
