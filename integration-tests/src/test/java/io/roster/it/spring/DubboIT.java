// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.TestServer;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.security.authentication.ApiToken;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An unmodified Dubbo provider and consumer that find each other through the real server. */
@Tag("frameworks")
public class DubboIT {

    private static final String INTERFACE = "providers:io.roster.it.dubbo.Greeter::";

    /**
     * Dubbo registers either each interface, or the application, whose metadata holds the address of a metadata
     * service.
     */
    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @ValueSource(strings = {"interface", "instance"})
    void aConsumerCallsTheProviderThatIsRunning(String mode) {
        try (TestServer server = TestServer.start("--startup-grace", "0");
                ExternalProgram first = provider(server, mode);
                ExternalProgram consumer = dubbo("consumer", List.of(), registry(server, mode))) {
            await().atMost(Timeouts.PROCESS).until(() -> first.hasPrinted("STARTED") && consumer.hasPrinted("STARTED"));
            awaitAnswer(consumer, first);
            assertThat(roster(server, "status --check")).doesNotContain("Problem");
            first.kill();
            try (ExternalProgram second = provider(server, mode)) {
                await().atMost(Timeouts.PROCESS).until(() -> second.hasPrinted("STARTED"));
                awaitAnswer(consumer, second);
            }
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @ValueSource(strings = {"interface", "instance"})
    void aConsumerCallsAProviderWithAPasswordOverTls(String mode, @TempDir Path folder) throws Exception {
        Secured secured = new Secured(folder);
        try (TestServer server = TestServer.start(secured.options());
                ExternalProgram provider = dubbo(
                        "provider",
                        secured.nacosTls(),
                        secured(server, mode),
                        Integer.toString(TestServer.freePorts()));
                ExternalProgram consumer = dubbo("consumer", secured.nacosTls(), secured(server, mode))) {
            await().atMost(Timeouts.PROCESS)
                    .until(() -> provider.hasPrinted("STARTED") && consumer.hasPrinted("STARTED"));
            awaitAnswer(consumer, provider);
        }
    }

    /** With remote metadata, the consumer discovers only the application, so that it depends on that metadata. */
    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @CsvSource({"local, orders", "remote, orders", "remote, anonymous"})
    void theGrantsOfTheManualAreEnough(String metadata, String user, @TempDir Path folder) throws Exception {
        String grants = Document.read(Document.MANUAL.resolve("nacos-compatibility.md")).blocks().stream()
                .map(Document.Block::text)
                .filter(text -> text.startsWith("\"grants\""))
                .findFirst()
                .orElseThrow()
                .replace("com.example.orders", "io.roster.it.dubbo");
        ApiToken token = ApiToken.random();
        String admin = " --token-file " + Files.writeString(folder.resolve("token"), token.secret());
        boolean isAnonymous = user.equals("anonymous");
        Path users = Files.writeString(
                folder.resolve("users.json"), """
            {
              "tokens": [{"name": "admin", "sha256": "TOKEN", "grants": [{"role": "operate", "namespace": "*"}]}],
              "users": [{"name": "orders", "password": "HASH", GRANTS}]ANONYMOUS
            }
            """.replace("ANONYMOUS", isAnonymous ? ", \"anonymous\": {GRANTS}" : "")
                        .replace("GRANTS", grants)
                        .replace("TOKEN", token.sha256())
                        .replace("HASH", Secured.passwordHash()));
        String login = isAnonymous ? "" : "?username=orders&password=" + Secured.PASSWORD;
        List<String> orders =
                List.of("-Ddubbo.application.name=orders", "-Ddubbo.application.metadata-type=" + metadata);
        boolean isRemote = metadata.equals("remote");
        List<String> discovery =
                isRemote ? List.of("-Ddubbo.application.service-discovery.migration=FORCE_APPLICATION") : List.of();
        try (TestServer server = TestServer.start("--users", users.toString(), "--startup-grace", "0");
                ExternalProgram provider =
                        dubbo("provider", orders, registry(server) + login, Integer.toString(TestServer.freePorts()));
                ExternalProgram consumer = dubbo("consumer", discovery, registry(server) + login)) {
            await().atMost(Timeouts.PROCESS)
                    .until(() -> provider.hasPrinted("STARTED") && consumer.hasPrinted("STARTED"));
            awaitAnswer(consumer, provider);

            assertThat(roster(server, "instances " + INTERFACE + admin)).contains("Healthy");
            assertThat(roster(server, "instances orders --json" + admin))
                    .contains("\"dubbo.metadata.storage-type\":\"" + metadata + '"');
            assertThat(roster(server, "callers --json " + INTERFACE + admin).contains("callers"))
                    .isEqualTo(!isRemote);
            assertThat(roster(server, "audit --kind denied --json" + admin)).doesNotContain("events");
            assertThat(roster(server, "status --check" + admin)).doesNotContain("Problem");
        }
    }

    @Test
    void withTheDefaultsAProviderIsNotItsOwnConsumerAndADrainNamesTheCommandThatStopsAllCalls() {
        try (TestServer server = TestServer.start("--startup-grace", "0");
                ExternalProgram provider =
                        dubbo("provider", List.of(), registry(server), Integer.toString(TestServer.freePorts()))) {
            await().atMost(Timeouts.PROCESS).until(() -> provider.hasPrinted("STARTED"));
            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(roster(server, "subscribers --json " + INTERFACE))
                            .contains("\"subscribers\":1"));
            assertThat(roster(server, "callers --json " + INTERFACE)).doesNotContain("callers");
            assertThat(roster(server, "call GetDependencies {\"service\":{\"name\":\"provider\"}}"))
                    .doesNotContain("providers:");

            try (ExternalProgram consumer = dubbo("consumer", List.of(), registry(server));
                    RosterClient client = server.client().build()) {
                await().atMost(Timeouts.PROCESS).until(() -> consumer.hasPrinted("STARTED"));
                awaitAnswer(consumer, provider);
                assertThat(roster(server, "status --check")).doesNotContain("Problem");

                String address = client.selectInstances(ServiceName.of("provider"), true)
                        .get(0)
                        .address();
                String command = "drain --ip " + address + " -n public";
                assertThat(roster(server, "drain provider " + address + " --keep-listed"))
                        .contains("stays in traffic in " + INTERFACE, "run: roster " + command, "ignore weights");
                roster(server, "drain " + INTERFACE + ' ' + address + " --keep-listed");

                try (ExternalProgram second = provider(server, "all")) {
                    await().atMost(Timeouts.PROCESS).until(() -> second.hasPrinted("STARTED"));
                    awaitAnswer(consumer, second);
                    await("a call to weight 0")
                            .atMost(Timeouts.EVENT)
                            .until(() -> responders(consumer).contains(provider.pid()));

                    roster(server, command);
                    await().atMost(Timeouts.EVENT)
                            .until(() -> responders(consumer).equals(Set.of(second.pid())));
                }
            }
        }
    }

    /** The providers that respond to 30 calls. */
    private static Set<Long> responders(ExternalProgram consumer) {
        return Stream.generate(() -> UUID.randomUUID().toString())
                .limit(30)
                .map(name -> Long.valueOf(consumer.ask(name, "Hello " + name + ", from ")))
                .collect(Collectors.toSet());
    }

    /** Runs a command that must succeed, and returns its output. */
    private static String roster(TestServer server, String line) {
        List<String> words = List.of((line + " --server=127.0.0.1:" + server.port()).split(" ", -1));
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        int exitCode = ClientCommands.run(String.valueOf(ClientCommands.nameIn(words)), words, out, out);
        assertThat(exitCode).as("%s: %s", line, printed).isZero();
        return printed.toString();
    }

    /** Dubbo accepts no scheme in an address, but passes other parameters on to its Nacos client. */
    private static String secured(TestServer server, String mode) {
        return registry(server, mode) + "&username=deployer&password=" + Secured.PASSWORD
                + "&serverAddr=https://127.0.0.1:" + server.port();
    }

    private static String registry(TestServer server, String mode) {
        return registry(server) + "?register-mode=" + mode;
    }

    private static String registry(TestServer server) {
        String address = Document.propertiesForNacosClients("dubbo.").getOrDefault("dubbo.registry.address", "");
        return address.replace("8848", String.valueOf(server.port()));
    }

    private static ExternalProgram provider(TestServer server, String mode) {
        return dubbo("provider", List.of(), registry(server, mode), Integer.toString(TestServer.freePorts()));
    }

    public static ExternalProgram dubbo(String role, List<String> options, String registry, String... more) {
        List<String> arguments = new ArrayList<>(List.of(role, registry));
        arguments.addAll(List.of(more));
        return ExternalProgram.java(
                options,
                "dubbo-program/classes",
                "dubbo-program/libs",
                "io.roster.it.dubbo.DubboProgram",
                arguments.toArray(new String[0]));
    }

    /** Calls until this provider has answered. */
    public static void awaitAnswer(ExternalProgram consumer, ExternalProgram provider) {
        String expected = "Hello Roster, from " + provider.pid();
        await(expected).atMost(Timeouts.EVENT).until(() -> {
            consumer.writeLine("Roster");
            return consumer.hasPrinted(expected);
        });
    }
}
