// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.bench.process.FreePort;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** DNS clients and resolvers of other projects find services. */
@Tag("routing")
@Execution(ExecutionMode.CONCURRENT)
class DnsIT {

    private static final String NAME = "orders.svc.roster";

    @TempDir
    private Path folder;

    private TestServer server;
    private RosterClient client;

    @BeforeEach
    void start() {
        server = TestServer.start("--dns-port=" + TestServer.freePorts());
        client = server.client().build();
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private void register(int count) {
        client.registerInstances(
                "orders",
                IntStream.range(0, count)
                        .mapToObj(i -> Instance.of("10.0." + i / 250 + '.' + i % 250, 80))
                        .toList());
    }

    /** Runs a program to its end and returns the lines of its output. */
    private static List<String> run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        return output.lines().toList();
    }

    private static List<String> dig(int port, String... query) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(DebianProgram.find("dig"), "@127.0.0.1", "-p", String.valueOf(port), "+short", "+timeout=10"));
        command.addAll(List.of(query));
        return run(command.toArray(new String[0]));
    }

    @Test
    void digGetsAllOf200Instances() throws Exception {
        register(200);
        assertThat(dig(server.dnsPort(), NAME)).hasSize(200).contains("10.0.0.0", "10.0.0.199");
        assertThat(dig(server.dnsPort(), "+notcp", "+ignore", NAME))
                .as("one datagram")
                .hasSize(74);
        assertThat(dig(server.dnsPort(), "SRV", "_orders._tcp.svc.roster"))
                .hasSize(200)
                .contains("0 51200 80 10-0-0-1.addr.roster.");
    }

    @Test
    void theCommandLineShowsTheName() throws Exception {
        ServiceName service = ServiceName.of("com.example.Orders:v1");
        client.registerInstance(service, Instance.of("10.0.0.1", 80));
        String name = "com.example.orders--3av1.default_group.public.svc.roster.";
        assertThat(Secured.command(
                        "", "explain", service.name(), "10.0.0.1:80", "--server", "127.0.0.1:" + server.grpcPort()))
                .contains(name);
        assertThat(dig(server.dnsPort(), name)).containsExactly("10.0.0.1");
    }

    @Test
    void kdigGetsTheSameOverTcp() throws Exception {
        register(200);
        String kdig = DebianProgram.find("kdig");
        assertThat(run(kdig, "@127.0.0.1", "-p", String.valueOf(server.dnsPort()), "+tcp", "+short", NAME))
                .hasSize(200);
    }

    /** The JDK's own DNS client. It takes only this kind of map, and the names that it looks up are those of this test. */
    @SuppressWarnings({"JdkObsolete", "BanJNDI"})
    private static List<String> java(int port, String type) throws NamingException {
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put("java.naming.factory.initial", "com.sun.jndi.dns.DnsContextFactory");
        environment.put("java.naming.provider.url", "dns://127.0.0.1:" + port);
        InitialDirContext context = new InitialDirContext(environment);
        try {
            Attribute found = context.getAttributes(NAME, new String[] {type}).get(type);
            List<String> values = new ArrayList<>();
            if (found != null) {
                for (Object value : Collections.list(found.getAll())) {
                    values.add(String.valueOf(value));
                }
            }
            return values;
        } finally {
            context.close();
        }
    }

    /** The acknowledgement of a registration means that DNS answers with the instance. */
    @Test
    void javaSeesEachChangeAtOnce() throws Exception {
        for (int i = 1; i <= 50; i++) {
            client.registerInstance("orders", Instance.of("10.0.0." + i, 80));
            assertThat(java(server.dnsPort(), "A")).hasSize(i).contains("10.0.0." + i);
        }
    }

    @Test
    void nodeFindsAddressesAndPorts() throws Exception {
        register(2);
        String script = """
                const resolver = new (require('dns').promises.Resolver)();
                resolver.setServers(['127.0.0.1:%d']);
                Promise.all([resolver.resolve4('%s'), resolver.resolveSrv('_orders._tcp.svc.roster')])
                    .then(([addresses, places]) => console.log(
                        addresses.sort().join() + ' ' + places.map(place => place.port).join()));
                """.formatted(server.dnsPort(), NAME);
        assertThat(run("node", "-e", script)).containsExactly("10.0.0.0,10.0.0.1 80,80");
    }

    private static void awaitAnswer(int port) {
        await().atMost(Timeouts.EVENT).until(() -> dig(port, NAME).contains("10.0.0.1"));
    }

    @Test
    void unboundForwardsTheZone() throws Exception {
        String unbound = DebianProgram.find("unbound");
        int port = FreePort.withNeighbour(0);
        register(200);
        Path configuration =
                Files.writeString(folder.resolve("unbound.conf"), """
                server:
                  interface: 127.0.0.1
                  port: %1$d
                  do-daemonize: no
                  do-not-query-localhost: no
                  trust-anchor: ". DS 1 8 2 0000000000000000000000000000000000000000000000000000000000000000"
                  trust-anchor-signaling: no
                  domain-insecure: "roster"
                  domain-insecure: "10.in-addr.arpa"
                  username: ""
                  chroot: ""
                  directory: "%2$s"
                  pidfile: ""
                  use-syslog: no
                  local-zone: "10.in-addr.arpa." nodefault
                stub-zone:
                  name: "roster."
                  stub-addr: 127.0.0.1@%3$d
                stub-zone:
                  name: "10.in-addr.arpa."
                  stub-addr: 127.0.0.1@%3$d
                remote-control:
                  control-enable: no
                """.formatted(port, folder, server.dnsPort()));
        Process resolver = DebianProgram.start(unbound, "-c", configuration.toString());
        try {
            awaitAnswer(port);
            assertThat(dig(port, NAME)).hasSize(200);
            assertThat(dig(port, "orders.default_group.public.svc.roster")).hasSize(200);
            assertThat(dig(port, "-x", "10.0.0.1")).containsExactly("10-0-0-1.addr.roster.");
        } finally {
            resolver.destroyForcibly().waitFor();
        }
    }

    @Test
    void dnsmasqForwardsTheZone() throws Exception {
        String dnsmasq = DebianProgram.find("dnsmasq");
        int port = FreePort.withNeighbour(0);
        register(200);
        Process resolver = DebianProgram.start(
                dnsmasq,
                "--keep-in-foreground",
                "--conf-file=/dev/null",
                "--no-resolv",
                "--no-hosts",
                "--user=" + System.getProperty("user.name"),
                "--pid-file",
                "--listen-address=127.0.0.1",
                "--bind-interfaces",
                "--port=" + port,
                "--server=/roster/127.0.0.1#" + server.dnsPort());
        try {
            awaitAnswer(port);
            assertThat(dig(port, NAME)).hasSize(200);
        } finally {
            resolver.destroyForcibly().waitFor();
        }
    }

    /** Only the answers count here, not their rate. */
    @Test
    void dnsperfGetsAnAnswerToNearlyEveryQuery() throws Exception {
        register(10);
        Path queries = Files.writeString(
                folder.resolve("queries"), NAME + " A\norders.svc.roster SRV\nmissing.svc.roster A\n");
        List<String> report = run(
                DebianProgram.find("dnsperf"),
                "-s",
                "127.0.0.1",
                "-p",
                String.valueOf(server.dnsPort()),
                "-d",
                queries.toString(),
                "-Q",
                "2000",
                "-l",
                "2");
        assertThat(report).anyMatch(line -> line.matches(" *Queries lost: +[0-9]{1,2} .*"));
        assertThat(report).anyMatch(line -> line.matches(" *Response codes: +NOERROR .*NXDOMAIN .*"));
    }
}
