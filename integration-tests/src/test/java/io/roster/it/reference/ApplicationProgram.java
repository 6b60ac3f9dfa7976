// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import com.sun.net.httpserver.HttpServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The process of an {@link Application} in Java. {@code go/application} and {@code application.py} behave in the same way.
 *
 * <p>It serves HTTP at its address, registers that address, subscribes to both services and the configuration, and calls
 * both services in rounds. A call is never repeated. It fails unless the response names the right namespace and service.
 *
 * <pre>
 * arguments  REGISTRY NAMESPACE PASSWORD NAME SERVICE ZONE IP:PORT    the user has the name of the namespace
 * prints     started
 *            list SERVICE=IP:PORT*WEIGHT,...        the healthy instances in each list that it receives
 *            config=CONTENT                         each content that it receives, with \n for line breaks
 *            failed call SERVICE TARGET: REASON     the target is IP:PORT or "no instance"
 * commands   rounds, served                         print rounds=NUMBER and served=NUMBER
 *            deregister                             prints deregistered
 * </pre>
 *
 * <p>At the command {@code exit} or the end of its input, it ends. This class uses only
 * the JDK, so it runs with the jars of any client.
 */
abstract class ApplicationProgram {

    static final List<String> SERVICES = List.of("orders", "billing");
    static final String CONFIG = "shop.properties";
    static final int TIMEOUT_MS = 30_000;
    static final long CALL_INTERVAL_MS = 250;

    /** The Go client cuts weights to whole numbers, so a slow start needs more than 1. */
    static final double WEIGHT = 10;

    record Arguments(
            String registry,
            String namespace,
            String password,
            String name,
            String service,
            String zone,
            String ip,
            int port) {

        static Arguments of(String[] words) {
            String[] address = words[6].split(":", -1);
            return new Arguments(
                    words[0],
                    words[1],
                    words[2],
                    words[3],
                    words[4],
                    words[5],
                    address[0],
                    Integer.parseInt(address[1]));
        }

        Map<String, String> metadata() {
            return Map.of("application", name, "zone", zone);
        }
    }

    final Arguments arguments;
    private final AtomicLong rounds = new AtomicLong();
    private final AtomicLong served = new AtomicLong();

    ApplicationProgram(Arguments arguments) {
        this.arguments = arguments;
    }

    abstract void registerAndSubscribe() throws Exception;

    /** Lets the client choose an instance, as IP:PORT. Throws if there is none. */
    abstract String select(String service) throws Exception;

    abstract void deregister() throws Exception;

    abstract void closeClient() throws Exception;

    /** Runs the program and ends the process, which the threads of a client would keep alive. */
    static void run(Callable<ApplicationProgram> constructor) {
        try {
            ApplicationProgram program = constructor.call();
            program.serve();
            program.registerAndSubscribe();
            ScheduledExecutorService consumer = Executors.newSingleThreadScheduledExecutor();
            Future<?> calls = consumer.scheduleWithFixedDelay(
                    program::callAll, CALL_INTERVAL_MS, CALL_INTERVAL_MS, TimeUnit.MILLISECONDS);
            System.out.println("started");
            program.readCommands();
            calls.cancel(false);
            consumer.shutdown();
            consumer.awaitTermination(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            program.closeClient();
        } catch (Exception failure) {
            failure.printStackTrace(System.out);
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    static void printList(String service, Stream<String> instances) {
        System.out.println("list " + service + '=' + instances.collect(Collectors.joining(",")));
    }

    static void printConfig(String content) {
        System.out.println("config=" + content.replace("\n", "\\n"));
    }

    private void serve() throws IOException {
        byte[] identity = (arguments.namespace() + '/' + arguments.service()).getBytes(StandardCharsets.UTF_8);
        HttpServer server = HttpServer.create(new InetSocketAddress(arguments.ip(), arguments.port()), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                served.incrementAndGet();
                exchange.sendResponseHeaders(200, identity.length);
                exchange.getResponseBody().write(identity);
            }
        });
        server.start();
    }

    private void callAll() {
        for (String service : SERVICES) {
            String target = "no instance";
            try {
                target = select(service);
                String response = get(target);
                if (!response.endsWith("\r\n\r\n" + arguments.namespace() + '/' + service)) {
                    throw new IOException("answered by " + response.lines().toList());
                }
            } catch (Exception failure) {
                System.out.println("failed call " + service + ' ' + target + ": " + failure);
            }
        }
        rounds.incrementAndGet();
    }

    /** The HTTP clients of the JDK would silently repeat a failed request. */
    private static String get(String address) throws IOException {
        URI target = URI.create("http://" + address);
        try (Socket socket = new Socket(target.getHost(), target.getPort())) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void readCommands() throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null && !line.equals("exit"); line = input.readLine()) {
            switch (line) {
                case "rounds" -> System.out.println("rounds=" + rounds);
                case "served" -> System.out.println("served=" + served);
                case "deregister" -> {
                    deregister();
                    System.out.println("deregistered");
                }
                default -> throw new IllegalArgumentException("unknown command: " + line);
            }
        }
    }
}
