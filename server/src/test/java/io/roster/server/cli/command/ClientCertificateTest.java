// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.RosterServer;
import io.roster.server.cli.CommandProcess;
import io.roster.server.cli.CommandProcess.Result;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands against a server that requires mutual TLS. */
@Tag("commands")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class ClientCertificateTest {

    private static final String GATEWAY = "--cert gateway.pem --key gateway.key";

    private Path folder;
    private RosterServer server;
    private CommandProcess commands;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        TestCertificates authority = new TestCertificates("Roster tests");
        save("server", authority.issue("CN=server"));
        save("gateway", authority.issue("CN=gateway"));
        save("unlisted", authority.issue("CN=unlisted"));
        save("expired", authority.issue("CN=gateway", Duration.ofHours(-1)));
        save("foreign", new TestCertificates("Another CA").issue("CN=gateway"));
        Path users = new UsersText()
                .user("root", "operate *")
                .certificate("CN=gateway", "gateway", "write *")
                .in(folder.resolve("users.json"));
        server = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .set(Setting.DURABLE, true)
                .set(Setting.USERS, users)
                .set(Setting.TLS_CERT, folder.resolve("server.pem"))
                .set(Setting.TLS_KEY, folder.resolve("server.key"))
                .set(Setting.TLS_CLIENT_CA, authority.certificateIn(folder.resolve("ca.pem")))
                .start();
        commands = new CommandProcess(folder, Map.of("ROSTER_PASSWORD", "secret"));
    }

    @AfterEach
    void logOut() throws IOException {
        Files.deleteIfExists(folder.resolve("roster/login"));
    }

    @AfterAll
    void stop() {
        commands.close();
        server.close();
    }

    @Test
    void callsAndStreamsPresentTheCertificateOnBothPorts() {
        for (int port : ports()) {
            works(at(port) + GATEWAY + " register orders 127.0.0.8:" + port + " --metadata roster.check=none");
            assertThat(commands.run("watch orders " + at(port) + GATEWAY).out()).contains("127.0.0.8:" + port);
        }
    }

    @Test
    void theCertificateHasOnlyThePermissionsOfItsSubjectUnlessAUserLogsIn() {
        String listUsers = "user list " + at(server.port());
        assertThat(fails(listUsers + GATEWAY)).contains("permission denied");
        assertThat(fails(listUsers + "--cert unlisted.pem --key unlisted.key")).contains("unauthenticated");
        assertThat(works(listUsers + GATEWAY + " --user root")).contains("root");
    }

    @Test
    void aMissingOrRejectedCertificateIsNamedAsTheCause() {
        for (int port : ports()) {
            assertThat(fails("services " + at(port))).contains("asks for a client certificate", "--cert and --key");
            assertThat(fails("services " + at(port) + "--cert foreign.pem --key foreign.key"))
                    .contains("foreign.pem", "CN=Another CA", "--tls-client-ca");
        }
    }

    @Test
    void aCertificateTurnsTlsOnButTrustsNoOtherServer() {
        assertThat(fails("services --server 127.0.0.1:" + server.port() + ' ' + GATEWAY))
                .contains("its certificate is not accepted", "--ca");
    }

    @ParameterizedTest
    @CsvSource({
        "--cert gateway.pem, --cert and --key work only together",
        "--key gateway.key, --cert and --key work only together",
        "--cert absent.pem --key gateway.key, --cert: absent.pem does not exist",
        "--cert gateway.pem --key absent.key, --key: absent.key does not exist",
        "--cert gateway.key --key gateway.pem, --cert: gateway.key contains no certificate",
        "--cert gateway.pem --key gateway.pem, --key: gateway.pem contains no private key",
        "--cert gateway.pem --key foreign.key, --key: foreign.key does not match the certificate",
        "--cert expired.pem --key expired.key, --cert: expired.pem has expired at"
    })
    void unusableFilesAreRejected(String options, String message) {
        assertThat(fails("services " + at(server.port()) + options)).contains(message);
    }

    @Test
    void oneFileMayHoldTheKeyAndTheCertificateAsWindowsSavesThem() throws IOException {
        String both = Files.readString(folder.resolve("gateway.key")) + Files.readString(folder.resolve("gateway.pem"));
        Files.writeString(folder.resolve("both.pem"), both.replace("\n", "\r\n"), StandardCharsets.UTF_16);

        works("services " + at(server.port()) + "--cert both.pem --key both.pem");
    }

    @Test
    void standardInputServesSeveralAddressesButNoSavedLogin() throws IOException {
        Files.writeString(
                folder.resolve("piped.pem"),
                Files.readString(folder.resolve("gateway.key")) + Files.readString(folder.resolve("gateway.pem")));
        String servers = " --server 127.0.0.1:" + server.port() + ",127.0.0.1:" + server.grpcPort();

        for (String files : List.of(" --ca - " + GATEWAY + " <ca.pem", " --ca ca.pem --cert - --key - <piped.pem")) {
            works("services" + servers + files);
            assertThat(fails("login" + servers + files)).contains("The login was not saved");
        }
    }

    @Test
    void variablesNameTheFiles() throws IOException {
        try (CommandProcess withVariables =
                new CommandProcess(folder, Map.of("ROSTER_CERT", "gateway.pem", "ROSTER_KEY", "gateway.key"))) {
            Result result = withVariables.run("services " + at(server.port()));
            assertThat(result.exitCode()).as(result.err()).isZero();
        }
    }

    @Test
    void aLoginSavesTheCertificateForItsServerOnly() throws IOException {
        works("login " + at(server.port()) + GATEWAY);
        assertThat(Files.readString(folder.resolve("roster/login"))).doesNotContain("PRIVATE KEY");
        works("services");
        works("services --ca ca.pem");
        assertThat(fails("services --cert unlisted.pem --key unlisted.key")).contains("unauthenticated");
        assertThat(fails("services " + at(server.grpcPort()))).contains("asks for a client certificate");

        works("login --user root");
        assertThat(works("user list")).contains("root");
    }

    @Test
    void anotherCertificateDoesNotActAsTheUserOfTheSavedLogin() {
        works("login " + at(server.port()) + "--cert unlisted.pem --key unlisted.key --user root");
        works("user list --cert unlisted.pem --key unlisted.key");

        assertThat(fails("user list " + GATEWAY)).contains("permission denied");
        works("login " + GATEWAY);
        assertThat(fails("user list")).contains("permission denied");
    }

    private void save(String name, TestCertificates.Issued issued) {
        issued.certificateIn(folder.resolve(name + ".pem"));
        issued.keyIn(folder.resolve(name + ".key"));
    }

    private List<Integer> ports() {
        return List.of(server.port(), server.grpcPort());
    }

    private static String at(int port) {
        return "--server 127.0.0.1:" + port + " --ca ca.pem ";
    }

    private String works(String line) {
        Result result = commands.run(line);
        assertThat(result.exitCode()).as("%s: %s", line, result.err()).isZero();
        return result.out();
    }

    private String fails(String line) {
        Result result = commands.run(line);
        assertThat(result.exitCode()).as("%s: %s", line, result.out()).isNotZero();
        return result.err();
    }
}
