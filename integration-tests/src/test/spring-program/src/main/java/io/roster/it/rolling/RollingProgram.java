// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.rolling;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * A web application without any code about its end. With {@code --calls=SERVICE} it calls that service through Spring Cloud's load
 * balancer, without retries. It answers each line of its input with the numbers of its calls and of the failed ones.
 */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
public class RollingProgram {

    private static final long PAUSE_MS = 10;

    @PostMapping("/order")
    String order() {
        return "ok";
    }

    public static void main(String[] arguments) throws IOException {
        ConfigurableApplicationContext application = SpringApplication.run(RollingProgram.class, arguments);
        String service = application.getEnvironment().getProperty("calls", "");
        AtomicLong calls = new AtomicLong();
        AtomicLong failed = new AtomicLong();
        if (!service.isEmpty()) {
            LoadBalancerClient balancer = application.getBean(LoadBalancerClient.class);
            HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
            Set<Integer> reached = ConcurrentHashMap.newKeySet();
            Runnable call = () -> {
                calls.incrementAndGet();
                try {
                    ServiceInstance instance = balancer.choose(service);
                    HttpRequest request = HttpRequest.newBuilder(instance.getUri().resolve("/order"))
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build();
                    if (!http.send(request, HttpResponse.BodyHandlers.ofString()).body().equals("ok")) {
                        throw new IOException("a wrong answer");
                    }
                    if (reached.add(instance.getPort())) {
                        System.out.println("reached " + instance.getPort());
                    }
                } catch (IOException | InterruptedException | RuntimeException failure) {
                    failed.incrementAndGet();
                    System.out.println("a call has failed: " + failure);
                }
            };
            var unused = Executors.newSingleThreadScheduledExecutor()
                    .scheduleWithFixedDelay(call, 0, PAUSE_MS, TimeUnit.MILLISECONDS);
        }
        System.out.println("STARTED");
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        while (lines.readLine() != null) {
            System.out.println("counted " + calls + ' ' + failed);
        }
    }
}
