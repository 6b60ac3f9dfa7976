// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.TestServer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unmodified Spring Boot applications with the starter of Spring Cloud Alibaba, against the real server. */
@Tag("frameworks")
@Execution(ExecutionMode.CONCURRENT)
public class SpringCloudIT {

    static final String SPRING_BOOT_4 = "spring-program";

    /** The arguments of an application that only calls others. */
    public static String[] consumer() {
        return new String[] {"--server.port=0", "--spring.cloud.nacos.discovery.register-enabled=false"};
    }

    /** Spring Boot 4 and 3. */
    @ParameterizedTest
    @ValueSource(strings = {SPRING_BOOT_4, "spring-3-program"})
    void anApplicationFindsAnotherWhileItRuns(String program) {
        int one = TestServer.freePorts();
        int two = TestServer.freePorts();
        try (TestServer server = TestServer.start("--startup-grace", "0");
                ExternalProgram stopped = application(program, server, "orders", "--server.port=" + one);
                ExternalProgram killed = application(program, server, "orders", "--server.port=" + two);
                ExternalProgram shop = application(program, server, "shop", consumer())) {
            List.of(stopped, killed, shop)
                    .forEach(each -> await().atMost(Timeouts.PROCESS).until(() -> each.hasPrinted("STARTED")));
            awaitInstances(shop, one, two);
            stopped.stop();
            awaitInstances(shop, two);
            killed.kill();
            awaitInstances(shop);
        }
    }

    @Test
    void aPersistentInstanceOutlivesItsApplication() throws Exception {
        int port = TestServer.freePorts();
        try (TestServer server = TestServer.start().openLog();
                ExternalProgram orders = application(
                        server,
                        "orders",
                        "--server.port=" + port,
                        "--spring.cloud.nacos.discovery.ephemeral=false",
                        "--spring.cloud.nacos.discovery.fail-fast=true")) {
            await().atMost(Timeouts.PROCESS).until(() -> orders.hasPrinted("STARTED"));
            orders.kill();
            // Another program listens there without registering: the instance passes its health checks again.
            try (ServerSocket successor = listen(port);
                    ExternalProgram shop = application(server, "shop", consumer())) {
                assertThat(successor.isBound()).isTrue();
                await().atMost(Timeouts.PROCESS).until(() -> shop.hasPrinted("STARTED"));
                awaitInstances(shop, port);
            }
        }
    }

    @Test
    void anApplicationFindsAnotherWithAPasswordOverTls(@TempDir Path folder) throws Exception {
        Secured secured = new Secured(folder);
        int port = TestServer.freePorts();
        try (TestServer server = TestServer.start(secured.options());
                ExternalProgram orders = application(server, secured, "orders", "--server.port=" + port);
                ExternalProgram shop = application(server, secured, "shop", consumer())) {
            List.of(orders, shop)
                    .forEach(each -> await().atMost(Timeouts.PROCESS).until(() -> each.hasPrinted("STARTED")));
            awaitInstances(shop, port);
            orders.kill();
            awaitInstances(shop);
        }
    }

    /** Listens on a port as soon as the killed program has left it. */
    private static ServerSocket listen(int port) {
        return await().atMost(Timeouts.EVENT)
                .ignoreExceptions()
                .until(() -> new ServerSocket(port, 50, InetAddress.getLoopbackAddress()), socket -> true);
    }

    private static ExternalProgram application(TestServer server, String name, String... more) {
        return application(SPRING_BOOT_4, server, name, more);
    }

    private static ExternalProgram application(String program, TestServer server, String name, String... more) {
        return application(program, List.of(), "127.0.0.1:" + server.port(), name, more);
    }

    private static ExternalProgram application(TestServer server, Secured secured, String name, String... more) {
        List<String> arguments = new ArrayList<>(List.of(more));
        arguments.add("--spring.cloud.nacos.discovery.username=deployer");
        arguments.add("--spring.cloud.nacos.discovery.password=" + Secured.PASSWORD);
        return application(
                secured.nacosTls(), "https://127.0.0.1:" + server.port(), name, arguments.toArray(new String[0]));
    }

    /** Starts an application that uses these servers. */
    public static ExternalProgram application(List<String> options, String address, String name, String... more) {
        return application(SPRING_BOOT_4, options, address, name, more);
    }

    private static ExternalProgram application(
            String program, List<String> options, String address, String name, String... more) {
        return application(program, "io.roster.it.spring.SpringProgram", options, address, name, List.of(more));
    }

    /** Starts an application with any main class of the program. */
    static ExternalProgram application(
            String program, String main, List<String> options, String address, String name, List<String> more) {
        List<String> arguments = new ArrayList<>(more);
        Document.propertiesForNacosClients("spring.")
                .forEach((key, value) -> arguments.add("--" + key + '='
                        + value.replace("127.0.0.1:8848", address).replace("orders", name)));
        arguments.add("--spring.cloud.nacos.discovery.ip=127.0.0.1");
        arguments.add("--spring.main.banner-mode=off");
        if (arguments.stream().noneMatch(each -> each.startsWith("--spring.config.import="))) {
            arguments.add("--spring.cloud.nacos.config.enabled=false");
            arguments.add("--spring.cloud.nacos.config.import-check.enabled=false");
        }
        return ExternalProgram.java(
                options, program + "/classes", program + "/libs", main, arguments.toArray(new String[0]));
    }

    /** Asks until the application finds exactly these instances, and the service in the list of all services. */
    private static void awaitInstances(ExternalProgram shop, int... ports) {
        List<String> uris = IntStream.of(ports)
                .sorted()
                .mapToObj(port -> "http://127.0.0.1:" + port)
                .toList();
        String expected = (ports.length == 0 ? "[]" : "[orders]") + " orders=" + uris;
        await(expected).atMost(Timeouts.EVENT).until(() -> {
            shop.writeLine("orders");
            return shop.hasPrinted(expected);
        });
    }
}
