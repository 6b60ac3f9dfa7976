// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.spring;

import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.TestServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An unmodified Dubbo provider and consumer that find each other through the real server. */
@Tag("spring")
public class DubboIT {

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

    /** Dubbo accepts no scheme in an address, but passes other parameters on to its Nacos client. */
    private static String secured(TestServer server, String mode) {
        return registry(server, mode) + "&username=deployer&password=" + Secured.PASSWORD
                + "&serverAddr=https://127.0.0.1:" + server.port();
    }

    private static String registry(TestServer server, String mode) {
        String address = Document.propertiesForNacosClients("dubbo.").getOrDefault("dubbo.registry.address", "");
        return address.replace("8848", String.valueOf(server.port())) + "?register-mode=" + mode;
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
