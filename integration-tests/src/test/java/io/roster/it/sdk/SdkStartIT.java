// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.security.SelfSignedCertificate;
import io.roster.it.fixture.server.TestServer;
import java.io.File;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The SDK in a new JVM: with little CPU, with a silent server, and with TLS. */
@Tag("server")
@EnabledOnOs(OS.LINUX)
class SdkStartIT {

    private static final Path SDK =
            Path.of("../client-sdk/target/roster-client-all.jar").toAbsolutePath();
    private static final String CLASSES =
            Path.of("target/test-classes").toAbsolutePath().toString();

    @TempDir
    private Path folder;

    private static ExternalProgram start(List<String> options, Class<?> main, String classPath, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of("-Xmx256m", "-XX:ActiveProcessorCount=1", "-cp", classPath, main.getName()));
        command.addAll(List.of(arguments));
        return ExternalProgram.start(command);
    }

    private static ExternalProgram startApplication(List<String> options, String... arguments) {
        ExternalProgram program = start(options, StartingProgram.class, SDK + File.pathSeparator + CLASSES, arguments);
        await().atMost(Timeouts.PROCESS).until(() -> program.hasPrinted("starting"));
        return program;
    }

    private static TestServer startWithTls(SelfSignedCertificate tls) {
        TestServer server =
                TestServer.start("--startup-grace=0", "--tls-cert=" + tls.certificate(), "--tls-key=" + tls.key());
        try (RosterClient client = server.client().tls(tls.certificate()).build()) {
            client.configs().publish("a.yaml", "a: 1");
        }
        return server;
    }

    @Test
    @SuppressWarnings("try") // The throttle only runs.
    void withAQuarterOfACoreTheFirstCallsSucceedOverTheTlsOfTheJdk() throws Exception {
        SelfSignedCertificate tls = SelfSignedCertificate.make(folder, "server");
        Path libraries = folder.resolve("libraries.log");
        List<String> options = List.of("-Xlog:library=info:file=" + libraries);
        try (TestServer server = startWithTls(tls);
                ExternalProgram program = startApplication(
                        options,
                        "127.0.0.1:" + server.grpcPort(),
                        tls.certificate().toString());
                ExternalProgram throttle = program.throttle()) {
            program.writeLine("");

            assertThat(program.awaitEnd(Timeouts.PROCESS)).as("%s", program).isTrue();
            assertThat(program.output()).contains("read a: 1", "chose 127.0.0.7:1");
            assertThat(libraries).content().contains("libnio").doesNotContain("tcnative");
        }
    }

    @Test
    void aSilentServerStillCausesATimeout() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ExternalProgram program = startApplication(List.of(), "127.0.0.1:" + silent.getLocalPort())) {
            program.writeLine("");

            assertThat(program.awaitEnd(Timeouts.PROCESS)).as("%s", program).isTrue();
            // If waiting counted as the client's own start, it would take more than a minute.
            assertThat(program.output()).anyMatch(line -> line.matches("TIMEOUT after seconds: ([5-9]|[1-4][0-9])"));
        }
    }

    @Test
    void anApplicationThatUsedTlsCanBeUnloaded() throws Exception {
        SelfSignedCertificate tls = SelfSignedCertificate.make(folder, "server");
        try (TestServer server = startWithTls(tls);
                ExternalProgram program = start(
                        List.of("-XX:TieredStopAtLevel=1", "-XX:SoftRefLRUPolicyMSPerMB=0"),
                        RedeployingProgram.class,
                        CLASSES,
                        SDK.toString(),
                        "127.0.0.1:" + server.grpcPort(),
                        tls.certificate().toString())) {
            assertThat(program.awaitEnd(Timeouts.PROCESS)).as("%s", program).isTrue();
            assertThat(program.output()).contains("kept: 0");
        }
    }
}
