// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.TestNetwork;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server on a wildcard address responds over UDP from the address that was asked, with either transport of Netty. */
@Tag("routing")
class DnsAddressesIT {

    private static final int DNS_PORT = 8053;

    /** Prints the source of the response. Unlike a resolver, it accepts any. */
    private static final String QUERY = """
            import socket, sys
            client = socket.socket(socket.AF_INET6 if ':' in sys.argv[1] else socket.AF_INET, socket.SOCK_DGRAM)
            client.settimeout(10)
            client.bind((sys.argv[1], 0))
            client.sendto(bytes.fromhex('000100000001000000000000 06726f7374657200 00060001'), (sys.argv[2], %d))
            print(client.recvfrom(512)[1][0])
            """.formatted(DNS_PORT);

    /** Holds a UDP port until its input ends. */
    private static final String HOLD = """
            import socket, sys
            held = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            held.bind(('192.0.2.1', %d))
            print(flush=True)
            sys.stdin.read()
            """.formatted(DNS_PORT);

    @AutoClose
    private final TestNetwork network;

    DnsAddressesIT() throws IOException {
        network = new TestNetwork();
    }

    private RosterProcess launch(boolean hasEpoll) {
        Map<String, String> environment = new HashMap<>(network.ofServer());
        environment.put("JAVA_TOOL_OPTIONS", "-Dio.grpc.netty.shaded.io.netty.transport.noNative=" + !hasEpoll);
        return RosterProcess.launchOn(
                8848, environment, "--bind=0.0.0.0", "--insecure", "--event-loops=2", "--dns-port=" + DNS_PORT);
    }

    private RosterProcess start(boolean hasEpoll) {
        RosterProcess server = launch(hasEpoll);
        await().atMost(Timeouts.PROCESS).until(server::isServing);
        return server;
    }

    private String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(network.inside(List.of(command)))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private void add(String address) throws IOException, InterruptedException {
        run("ip", "address", "add", address, "dev", "lo");
    }

    private String responder(String asked) throws IOException, InterruptedException {
        return run(DebianProgram.find("python3"), "-c", QUERY, asked.contains(":") ? "::1" : "127.0.0.1", asked);
    }

    private void awaitResponder(String asked) {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(responder(asked)).isEqualTo(asked));
    }

    private List<String> sockets() throws IOException, InterruptedException {
        return run("ss", "-Hlun", "sport", "=", ":" + DNS_PORT).lines().toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachAddressRespondsItselfAlsoIfItIsAddedLater(boolean hasEpoll) throws Exception {
        add("fd00::1");
        RosterProcess server = start(hasEpoll);
        try (server) {
            for (String address : List.of("127.0.0.1", "192.0.2.1", "::1", "fd00::1")) {
                assertThat(responder(address)).isEqualTo(address);
            }
            assertThat(responder("127.0.0.2")).as("no interface lists it").startsWith("127.0.0.");

            add("192.0.2.100");
            add("fd00::100");

            awaitResponder("192.0.2.100");
            awaitResponder("fd00::100");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void addressesBeyondTheLimitShareTheWildcardSockets(boolean hasEpoll) throws Exception {
        String each = "for i in $(seq 100); do ip address %s 198.51.100.$i/32 dev lo; done";
        int socketsOfOne = hasEpoll ? 2 : 1;
        run("sh", "-ec", each.formatted("add"));
        try (RosterProcess server = start(hasEpoll)) {
            server.awaitLine(line -> line.contains("DNS has no UDP socket for 39 addresses"));
            assertThat(sockets()).hasSize((1 + 64) * socketsOfOne);
            for (String address : List.of("198.51.100.1", "198.51.100.100", "::1")) {
                assertThat(responder(address)).isNotEmpty();
            }

            run("sh", "-ec", each.formatted("del"));

            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(sockets()).hasSize((1 + 3) * socketsOfOne));
        }
    }

    @Test
    void anAddressKeepsItsSocketsWhenLaterOnesExceedTheLimit() throws Exception {
        try (RosterProcess server = start(true)) {
            run("sh", "-ec", "for i in $(seq 100); do ip address add 198.51.100.$i/32 dev lo; done");
            server.awaitLine(line -> line.contains("DNS has no UDP socket for 39 addresses"));

            assertThat(responder("192.0.2.1")).isEqualTo("192.0.2.1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPortThatIsInUseAtOneAddressFailsTheStart(boolean hasEpoll) throws Exception {
        Process holder = new ProcessBuilder(network.inside(List.of(DebianProgram.find("python3"), "-c", HOLD))).start();
        try {
            assertThat(holder.getInputStream().read()).isNotNegative();
            try (RosterProcess server = launch(hasEpoll)) {
                assertThat(server.exitCode()).isEqualTo(1);
                assertThat(server.output()).anyMatch(line -> line.contains("--dns-port"));
            }
        } finally {
            holder.destroyForcibly();
        }
    }
}
