// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.consumer;

import io.roster.client.Config;
import io.roster.client.RosterClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/**
 * Provides the service of the secured fleet, and calls it through Spring Cloud LoadBalancer without retries.
 * ApplicationProcess.java describes its output.
 */
@SpringBootApplication
@RestController
public class ConsumerProgram {

    private static final long PAUSE_MS = 100;

    private final AtomicLong rounds = new AtomicLong();

    /** Confined to the thread that calls. */
    private String printed = "";

    public static void main(String[] arguments) throws IOException {
        ApplicationContext context = SpringApplication.run(ConsumerProgram.class, arguments);
        context.getBean(ConsumerProgram.class).run(context);
        Runtime.getRuntime().halt(0);
    }

    @Bean
    @LoadBalanced
    RestClient.Builder calls() {
        return RestClient.builder().requestFactory(new SimpleClientHttpRequestFactory());
    }

    @GetMapping("/")
    String respond() {
        return "public/fleet";
    }

    private void run(ApplicationContext context) throws IOException {
        RestClient http = context.getBean("calls", RestClient.Builder.class).build();
        DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
        context.getBean(RosterClient.class)
                .configs()
                .subscribe(
                        "fleet.counter",
                        config -> System.out.println(
                                "config=" + config.map(Config::content).orElse("")));
        var unused = Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(
                        () -> {
                            call(http);
                            printChangedList(discovery);
                        },
                        0,
                        PAUSE_MS,
                        TimeUnit.MILLISECONDS);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        while (input.readLine() != null) {
            System.out.println("rounds=" + rounds);
        }
    }

    private void call(RestClient http) {
        try {
            http.get().uri("http://fleet/").retrieve().body(String.class);
        } catch (RuntimeException failure) {
            System.out.println("failed call " + failure);
        }
        rounds.incrementAndGet();
    }

    private void printChangedList(DiscoveryClient discovery) {
        String list = discovery.getInstances("fleet").stream()
                .map(each -> each.getHost() + ':' + each.getPort())
                .collect(Collectors.joining(","));
        if (!list.equals(printed)) {
            printed = list;
            System.out.println("list fleet=" + list);
        }
    }
}
