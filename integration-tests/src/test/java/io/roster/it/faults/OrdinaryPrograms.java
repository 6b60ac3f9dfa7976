// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.faults;

import io.roster.client.Config;
import io.roster.client.Instance;
import io.roster.client.InstanceList;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Programs that use a server as most do. Each method makes one round of calls and fails if one of them does, or if its effect is not
 * seen. Thread: one for each method.
 */
final class OrdinaryPrograms implements AutoCloseable {

    /** Longer than what a server reads from anybody, so that it counts as a long request. */
    private static final String CONTENT = "key: value\n".repeat(3_000);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String nacos;
    private final String token;
    private final RosterClient client;
    private final BlockingQueue<InstanceList> lists = new LinkedBlockingQueue<>();
    private final BlockingQueue<Optional<Config>> configs = new LinkedBlockingQueue<>();

    /** The time of each kind of call, in milliseconds. */
    private final Map<String, LongSummaryStatistics> times = new ConcurrentSkipListMap<>();

    /**
     * @param port the main port
     * @param token may write everything
     */
    OrdinaryPrograms(int port, String token) {
        this.nacos = "http://127.0.0.1:" + port + "/nacos/v1";
        this.token = token;
        this.client = RosterClient.builder()
                .servers("127.0.0.1:" + (port + 1_000))
                .timeout(Timeouts.EVENT)
                .token(token)
                .build();
        client.subscribe("orders", event -> lists.add(event.instances()));
        client.configs().subscribe("shared.yml", configs::add);
    }

    /** A program with the SDK. */
    void useSdk(int round) throws Exception {
        Instance instance = Instance.of("127.0.0.1", 1 + round % 60_000);
        time("sdk register", () -> {
            client.registerInstance("orders", instance);
            return true;
        });
        time("sdk push", () -> await(lists, list -> hasPort(list, instance)));
        time("sdk query", () -> client.getServices("").size());
        time("sdk deregister", () -> {
            client.deregisterInstance("orders", instance);
            return true;
        });
    }

    private static boolean hasPort(InstanceList list, Instance instance) {
        return list.stream().anyMatch(each -> each.port() == instance.port());
    }

    /** A program with the calls of Nacos 1.x, which has its token among the parameters of forms. */
    void useNacos(int round) throws Exception {
        int port = 1 + round % 60_000;
        String instance = "serviceName=payments&ip=127.0.0.1&port=" + port;
        nacos("register", "POST", "/ns/instance", instance);
        nacos("heartbeat", "PUT", "/ns/instance/beat", instance);
        expect(nacos("query", "GET", "/ns/instance/list", "serviceName=payments"), "\"port\":" + port);
        nacos("deregister", "DELETE", "/ns/instance", instance);
    }

    /** A program that publishes over HTTP what others read over gRPC, and the other way round. */
    void useConfigs(int round) throws Exception {
        String first = "round: " + round + '\n' + CONTENT;
        String name = "group=DEFAULT_GROUP&dataId=shared.yml";
        nacos("publish", "POST", "/cs/configs", name + "&content=" + URLEncoder.encode(first, StandardCharsets.UTF_8));
        time(
                "sdk config push",
                () -> await(
                        configs,
                        config -> config.map(Config::content).orElse("").equals(first)));
        String second = first + "second: true";
        time("sdk publish", () -> client.configs().publish("shared.yml", second));
        expect(nacos("read", "GET", "/cs/configs", name), "second: true");
    }

    private static void expect(String answer, String part) {
        if (!answer.contains(part)) {
            throw new IllegalStateException(answer + " (expected: " + part + ')');
        }
    }

    private String nacos(String call, String method, String path, String parameters) throws Exception {
        String all = parameters + "&accessToken=" + token;
        boolean isForm = method.equals("POST") || method.equals("PUT");
        HttpRequest request = HttpRequest.newBuilder(URI.create(nacos + path + (isForm ? "" : "?" + all)))
                .timeout(Timeouts.EVENT)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .method(method, isForm ? HttpRequest.BodyPublishers.ofString(all) : HttpRequest.BodyPublishers.noBody())
                .build();
        return time("nacos " + call, () -> {
            HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() != 200) {
                throw new IOException(method + ' ' + path + ": " + answer.statusCode() + ' ' + answer.body());
            }
            return answer.body();
        });
    }

    private static <T> boolean await(BlockingQueue<T> events, Predicate<T> isExpected) throws InterruptedException {
        T event;
        do {
            event = events.poll(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS);
            if (event == null) {
                throw new IllegalStateException("the change was not pushed");
            }
        } while (!isExpected.test(event));
        return true;
    }

    private <T> T time(String call, Callable<T> work) throws Exception {
        long startNs = System.nanoTime();
        T result = work.call();
        LongSummaryStatistics ofCall = times.computeIfAbsent(call, any -> new LongSummaryStatistics());
        synchronized (ofCall) {
            ofCall.accept(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
        }
        return result;
    }

    /** How many calls of each kind there were, and the slowest. */
    String describe() {
        StringBuilder text = new StringBuilder();
        times.forEach((call, ofCall) -> text.append("\n  %s: %d calls, %.0f ms on average, %d ms at most"
                .formatted(call, ofCall.getCount(), ofCall.getAverage(), ofCall.getMax())));
        return text.toString();
    }

    @Override
    public void close() {
        client.close();
    }
}
