// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka;

import com.netflix.discovery.CacheRefreshedEvent;
import com.netflix.discovery.EurekaClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.netflix.eureka.serviceregistry.EurekaRegistration;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the fleet test's Spring applications with Eureka's client. ClientHost.java describes its commands. */
public final class FleetProgram {

    static final String SERVICE = "fleet";

    record Application(EurekaClient client, Runnable shutdown) {}

    private FleetProgram() {}

    public static void main(String[] arguments) throws IOException {
        run(FleetProgram::start);
    }

    /** Executes the commands, with a function that starts an application from Spring's properties. */
    static void run(Function<Map<String, Object>, Application> starter) throws IOException {
        ExecutorService threads = Executors.newCachedThreadPool();
        Map<String, CompletableFuture<Application>> clients = new HashMap<>();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ");
            clients.computeIfAbsent(
                            words[1],
                            id -> CompletableFuture.supplyAsync(() -> starter.apply(properties(words)), threads))
                    .thenAcceptAsync(client -> execute(words, client), threads)
                    .exceptionally(failure -> {
                        System.out.println("failed " + String.join(" ", words) + ": " + failure);
                        return null;
                    });
        }
        Runtime.getRuntime().halt(0);
    }

    private static void execute(String[] words, Application application) {
        if (words[0].equals("start")) {
            printLists(words[1], application.client());
        } else {
            application.shutdown().run();
            System.out.println("deregistered " + words[1]);
        }
    }

    /** Spring's logging cannot be set up by two threads at once. */
    private static synchronized Application start(Map<String, Object> properties) {
        ConfigurableApplicationContext application = new SpringApplicationBuilder(ClientsProgram.Plain.class)
                .web(WebApplicationType.NONE)
                .properties(properties)
                .run();
        return new Application(application.getBean(EurekaRegistration.class).getEurekaClient(), application::close);
    }

    private static void printLists(String id, EurekaClient client) {
        client.registerEventListener(event -> {
            if (event instanceof CacheRefreshedEvent) {
                String list = client.getInstancesByVipAddress(SERVICE, false).stream()
                        .map(each -> each.getIPAddr() + "*-1")
                        .distinct()
                        .collect(Collectors.joining(","));
                System.out.println("list " + id + ' ' + list);
            }
        });
    }

    /** The intervals are shorter than by default, so that a fault outlasts a lease. */
    private static Map<String, Object> properties(String[] words) {
        Map<String, Object> all = new HashMap<>();
        all.put("spring.application.name", SERVICE);
        all.put("spring.main.lazy-initialization", true);
        all.put("spring.main.banner-mode", "off");
        all.put("logging.level.root", "off");
        all.put("eureka.client.service-url.defaultZone", words[2].replaceAll("[0-9]+", "http://127.0.0.1:$0/eureka/"));
        all.put("eureka.client.registry-fetch-interval-seconds", 2);
        all.put("eureka.client.cache-refresh-executor-exponential-back-off-bound", 2);
        all.put("eureka.client.heartbeat-executor-exponential-back-off-bound", 2);
        all.put("eureka.client.register-with-eureka", words.length > 4);
        all.put("eureka.instance.lease-renewal-interval-in-seconds", 5);
        all.put("eureka.instance.lease-expiration-duration-in-seconds", 30);
        if (words.length > 4) {
            all.put("eureka.instance.instance-id", words[4]);
            all.put("eureka.instance.hostname", words[4]);
            all.put("eureka.instance.ip-address", words[4]);
            all.put("server.port", words[5]);
        }
        if (words.length > 6) {
            all.put("eureka.instance.metadata-map[roster.check]", words[6]);
        }
        return all;
    }
}
