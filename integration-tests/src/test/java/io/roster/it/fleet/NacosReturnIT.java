// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.base.Stopwatch;
import com.google.common.io.Closer;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.TestNetwork;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.ClientProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.nacos.OtherClient;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.reference.Wait;
import io.roster.server.client.NacosLibraries;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Prints how long each Nacos gRPC client needs to register again after its connection was reset or lost silently. Those
 * that get the short grace period must stay listed meanwhile. {@code -Droster.tries} repeats both faults.
 */
@Tag("reconnects")
class NacosReturnIT {

    private static final JsonMapper JSON = new JsonMapper();

    /** Only the quick clients are awaited, unless {@code -Droster.return.seconds} gives the others time. */
    private static final Duration OBSERVED = Duration.ofSeconds(Long.getLong("roster.return.seconds", 0));

    private static final long POLL_MS = 250;
    private static final Duration PAST_FIRST_PROBE = Duration.ofSeconds(4);

    private final Closer closer = Closer.create();
    private final int port = RosterProcess.freePorts();
    private final TestNetwork network;
    private final List<Integer> quickPorts = new ArrayList<>();

    NacosReturnIT() throws IOException {
        network = new TestNetwork();
        closer.register(network::close);
    }

    @AfterEach
    void stop() throws IOException {
        closer.close();
    }

    @Test
    void quickClientsReturnWithinTheirGracePeriod() throws Exception {
        // Without the protection in an outage, each client has only its own time.
        RosterProcess server = RosterProcess.startOn(port, network.ofServer(), "--self-preservation-share=1");
        closer.register(server::close);
        int count = startClients();
        Wait.untilAsserted("all registrations", () -> assertThat(listedPorts()).hasSize(count));
        assertThat(providers().values())
                .filteredOn(NacosLibraries::returnsQuickly)
                .as("all but Python and Rust")
                .hasSize(count - 2);

        for (int round = 0; round < Integer.getInteger("roster.tries", 1); round++) {
            measure("a reset", "tcp flags & rst == 0 reject with tcp reset");
            measure("a silent loss", "drop");
        }
    }

    private int startClients() {
        String address = "127.0.0.1:" + port;
        List<ClientProgram> others = new ArrayList<>();
        for (OtherClient client : OtherClient.values()) {
            if (client.usesGrpc()) {
                ClientProgram program = new ClientProgram(client, network, address);
                closer.register(program::close);
                others.add(program);
            }
        }
        List<NacosVersion> versions = List.of(NacosVersion.values()).subList(1, NacosVersion.values().length);
        for (NacosVersion version : versions) {
            ExternalProgram java = ExternalProgram.through(
                    network.inside(List.of()),
                    ExternalProgram.UNVERIFIED,
                    ProgramHome.PROGRAMS.resolve("test-classes")
                            + File.pathSeparator
                            + ProgramHome.PROGRAMS.resolve(version.jars()).resolve("*"),
                    NacosClientsProgram.class.getName());
            closer.register(java::close);
            int own = RosterProcess.freePorts();
            others.get(0).ask("open " + own);
            quickPorts.add(own);
            java.writeLine("start 0 %d false 127.0.0.1 %d".formatted(port, own));
        }
        for (ClientProgram program : others) {
            program.awaitConnected();
            program.ask("deregister probe " + program.port);
            program.register(Provider.SERVICE, 1);
            if (program.client == OtherClient.GO_2_2 || program.client == OtherClient.GO_2_3) {
                quickPorts.add(program.port);
            }
        }
        return others.size() + versions.size();
    }

    private void measure(String fault, String action) throws Exception {
        TimeUnit.MILLISECONDS.sleep(PAST_FIRST_PROBE.toMillis());
        Map<String, String> before = providers();
        Set<String> missing = new HashSet<>(before.values());
        Map<String, Long> returnedMs = new TreeMap<>();
        breakConnections(action);
        Stopwatch since = Stopwatch.createStarted();
        while (missing.stream().anyMatch(NacosLibraries::returnsQuickly)
                || (!missing.isEmpty() && since.elapsed().compareTo(OBSERVED) < 0)) {
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
            providers().forEach((id, library) -> {
                if (!before.containsKey(id) && missing.remove(library)) {
                    returnedMs.put(library, since.elapsed().toMillis());
                }
            });
            assertThat(since.elapsed()).as("%s have not returned", missing).isLessThan(Timeouts.PROCESS.plus(OBSERVED));
            assertThat(listedPorts()).as("the list %s after %s", since, fault).containsAll(quickPorts);
        }
        System.out.println("registered again after " + fault + ", in ms: " + returnedMs + "; not yet: " + missing);
    }

    /** New connections work. */
    private void breakConnections(String action) throws IOException {
        int grpcPort = port + 1_000;
        String ports = inside("ss", "-tnH", "state", "established", "dport", "=", ":" + grpcPort)
                .lines()
                .map(line -> line.strip().split("\\s+", -1)[2].replaceAll(".*:", ""))
                .collect(Collectors.joining(", "));
        inside(DebianProgram.find("nft"), """
                table inet faults { chain open { type filter hook input priority 0
                  tcp sport { PORTS } tcp dport GRPC ACTION
                  tcp dport { PORTS } tcp sport GRPC ACTION
                }; }
                """.replace("PORTS", ports)
                .replace("GRPC", Integer.toString(grpcPort))
                .replace("ACTION", action));
    }

    /** The libraries of the connected clients that have registered the service, by client ID. */
    private Map<String, String> providers() throws IOException {
        Map<String, String> found = new HashMap<>();
        for (JsonNode client : call("Operator/ListClients", "{}").path("clients")) {
            if (client.path("registrations").asInt() > 0 && !client.has("disconnectedForMs")) {
                found.put(client.path("clientId").asText(), client.path("sdk").asText());
            }
        }
        return found;
    }

    private List<Integer> listedPorts() throws IOException {
        return call("Registry/ListInstances", "{\"service\": {\"name\": \"%s\"}}".formatted(Provider.SERVICE))
                .findValues("port")
                .stream()
                .map(JsonNode::asInt)
                .toList();
    }

    private JsonNode call(String method, String request) throws IOException {
        String url = "http://127.0.0.1:" + port + "/roster.v1." + method;
        return JSON.readTree(inside(DebianProgram.find("curl"), "-sSf", "--noproxy", "*", "--json", request, url));
    }

    private String inside(String... command) throws IOException {
        return Commands.outputOf(new ProcessBuilder(network.inside(List.of(command))));
    }
}
