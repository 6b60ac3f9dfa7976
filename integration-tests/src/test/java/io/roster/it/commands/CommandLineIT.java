// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.server.RosterProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server program as a person or a supervisor starts it. Its exit codes are promised. */
@Tag("commands")
@Tag("gate")
class CommandLineIT {

    @TempDir
    Path folder;

    @Test
    void oneLineContainsAddressAndPorts() {
        try (RosterProcess server = RosterProcess.start()) {
            assertThat(server.output())
                    .filteredOn(line -> line.contains("serves on 127.0.0.1"))
                    .singleElement()
                    .asString()
                    .contains(Integer.toString(server.grpcPort()), "http://127.0.0.1:" + server.port())
                    .containsPattern("\\d+\\.\\d\\d s after the start of the JVM");
        }
    }

    @Test
    void sigtermStopsTheServerInOrder() throws InterruptedException {
        try (RosterProcess server = RosterProcess.start()) {
            assertThat(server.stop()).isEqualTo(143);
            assertThat(server.output()).anyMatch(line -> line.endsWith("stopped"));
        }
    }

    @Test
    void aCommandThatFailsEndsWithExitCodeOne() throws InterruptedException {
        Map<String, String> nowhere = Map.of("ROSTER_SERVER", "127.0.0.1:" + RosterProcess.freePorts());
        try (RosterProcess command = RosterProcess.run(nowhere, "services")) {
            assertThat(command.exitCode()).isEqualTo(1);
        }
    }

    @Test
    void helpAndVersionArePrinted() throws InterruptedException {
        try (RosterProcess help = RosterProcess.run(Map.of(), "server", "--help");
                RosterProcess version = RosterProcess.run(Map.of(), "--version")) {
            assertThat(help.exitCode()).isZero();
            assertThat(String.join("\n", help.output())).contains("--bind", "--port", "--grpc-port", "--config");
            assertThat(version.exitCode()).isZero();
            assertThat(version.output())
                    .singleElement()
                    .asString()
                    .as("the version and the commit of the build")
                    .matches("Roster [0-9][^+ ]*\\+([0-9a-f]{12,}(-dirty)?|without-git\\.[0-9a-f]{12})");
        }
    }

    @Test
    void aDataDirectoryThatIsAFileIsReportedWithTheReason() throws Exception {
        Path file = Files.writeString(folder.resolve("data"), "");
        try (RosterProcess program =
                RosterProcess.run(Map.of("ROSTER_LOG_LEVEL", "OFF"), "--port=0", "--data-dir=" + file)) {
            cannotStart(program, file + " is a file (expected: a directory)");
        }
    }

    @Test
    void theDataOfAnotherProductIsRefusedAndStaysAsItIs() throws Exception {
        Path nacos = Files.createDirectory(folder.resolve("derby-data"));
        try (RosterProcess program = RosterProcess.run(Map.of(), "--port=0", "--data-dir=" + folder)) {
            cannotStart(program, "has the data of Nacos", "Choose an empty directory");
        }
        assertThat(folder.toFile().listFiles()).containsExactly(nacos.toFile());
    }

    @Test
    void aPortInUseIsReportedInOneLine() throws InterruptedException {
        try (RosterProcess first = RosterProcess.start();
                RosterProcess second = RosterProcess.run(
                        Map.of("ROSTER_LOG_LEVEL", "OFF"), "--port", Integer.toString(first.port()))) {
            cannotStart(second, "port " + first.grpcPort(), "in use", "expected: a free port", "--port");
        }
    }

    @Test
    void anUnknownOptionIsReportedWithASuggestion() throws InterruptedException {
        try (RosterProcess program = RosterProcess.run(Map.of(), "--grpcport", "1")) {
            refused(program, "--grpcport", "--grpc-port");
        }
    }

    @Test
    void anUnknownKeyOfTheFileIsReportedWithASuggestion() throws Exception {
        Path file = Files.writeString(folder.resolve("roster.properties"), "grpc-prot=1\n");
        try (RosterProcess program = RosterProcess.run(Map.of(), "--config", file.toString())) {
            refused(program, "grpc-prot", "grpc-port");
        }
    }

    @Test
    void anUnreadableFileIsReportedInOneLine() throws InterruptedException {
        Path missing = folder.resolve("missing.properties");
        try (RosterProcess program = RosterProcess.run(Map.of(), "--config", missing.toString())) {
            refused(program, "missing.properties");
        }
    }

    @Test
    void anInvalidValueIsReportedWithItsSettingAndTheExpectedValues() throws InterruptedException {
        try (RosterProcess program = RosterProcess.run(Map.of("ROSTER_PORT", "banana"))) {
            refused(program, "port: banana (expected: a number from 0 to 65535)");
        }
    }

    @Test
    void aMissingCertificateIsReportedInOneLine() throws InterruptedException {
        String missing = folder.resolve("missing.pem").toString();
        try (RosterProcess program = RosterProcess.run(
                Map.of("ROSTER_LOG_LEVEL", "OFF"), "--port", "0", "--tls-cert", missing, "--tls-key", missing)) {
            refused(program, "tls-cert: " + missing + " does not exist");
        }
    }

    @Test
    void optionsOverrideVariablesAndVariablesOverrideTheFile() throws Exception {
        Path file = Files.writeString(
                folder.resolve("roster.properties"), "port=c\nstartup-grace=c\nhealth-check-period=c\n");
        Map<String, String> variables =
                Map.of("ROSTER_PORT", "b", "ROSTER_STARTUP_GRACE", "b", "ROSTER_CONFIG", file + "");
        try (RosterProcess all = RosterProcess.run(variables, "--port", "a");
                RosterProcess two = RosterProcess.run(variables, "--port", "0");
                RosterProcess one = RosterProcess.run(variables, "--port", "0", "--startup-grace", "0")) {
            refused(all, "port: a ");
            refused(two, "startup-grace: b ");
            refused(one, "health-check-period: c ");
        }
    }

    private static void refused(RosterProcess program, String... said) throws InterruptedException {
        assertThat(program.exitCode()).isEqualTo(2);
        assertThat(program.output()).singleElement().asString().contains(said);
    }

    private static void cannotStart(RosterProcess program, String... said) throws InterruptedException {
        assertThat(program.exitCode()).isEqualTo(1);
        assertThat(program.output()).singleElement().asString().contains(said);
    }
}
