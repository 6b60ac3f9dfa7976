// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.TestServer;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates and keys as OpenSSL writes them, and their renewal as Kubernetes mounts it. */
@Tag("security")
class CertificateFilesIT {

    /** Shell functions. "issue NAME CA [DAYS]" certifies NAME.key, and "mount NAME CA" updates the Secret in "secret". */
    private static final String FUNCTIONS = """
            key() { openssl ecparam -genkey -name prime256v1 -noout -out $1.key; }
            authority() { key $1; openssl req -x509 -key $1.key -subj /CN=$1 -days 2 -out $1.crt; }
            issue() {
              [ -f $1.key ] || key $1
              echo subjectAltName=IP:127.0.0.1 >names
              openssl req -new -key $1.key -subj /CN=$1 |
                openssl x509 -req -CA $2.crt -CAkey $2.key -days ${3:-1} -extfile names -out $1.crt
            }
            mount() {
              mkdir -p secret; previous=$(readlink secret/..data || echo none); next=$(mktemp -d secret/..XXXXXX)
              cp $1.crt $next/tls.crt; cp $1.key $next/tls.key; cp $2.crt $next/ca.crt
              ln -s ${next#secret/} secret/..data_tmp; mv -T secret/..data_tmp secret/..data; rm -rf secret/$previous
              for file in tls.crt tls.key ca.crt; do [ -L secret/$file ] || ln -s ..data/$file secret/$file; done
            }
            """;

    @TempDir
    private Path folder;

    private final int port = TestServer.freePorts();

    @BeforeEach
    void createCertificates() throws Exception {
        DebianProgram.find("openssl");
        run("authority ca; authority other; issue server ca; issue orders ca; mount orders ca");
    }

    @ParameterizedTest
    @CsvSource({
        "openssl genrsa -traditional 2048,                                BEGIN RSA PRIVATE KEY",
        "openssl genrsa 2048,                                             BEGIN PRIVATE KEY",
        "openssl ecparam -genkey -name prime256v1 -noout,                 BEGIN EC PRIVATE KEY",
        "openssl ecparam -genkey -name secp384r1,                         BEGIN EC PARAMETERS",
        "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256,  BEGIN PRIVATE KEY"
    })
    void theServerTheCommandAndTheSdkAcceptAKeyAloneAndWithItsChain(String generate, String header) throws Exception {
        run(generate + " >own.key; issue own ca; cat own.key own.crt ca.crt >first.pem; cat own.crt own.key >last.pem");
        assertThat(file("own.key")).content().startsWith("-----" + header);

        try (TestServer server = TestServer.start(
                "--tls-cert=" + file("first.pem"),
                "--tls-key=" + file("first.pem"),
                "--tls-client-ca=" + file("ca.crt"))) {
            for (String[] files :
                    new String[][] {{"own.crt", "own.key"}, {"first.pem", "first.pem"}, {"last.pem", "last.pem"}}) {
                try (RosterClient client = server.client()
                        .tls(file(files[0]), file(files[1]), file("ca.crt"))
                        .build()) {
                    client.configs().publish("a.txt", files[0]);
                }
            }
            try (RosterProcess command = RosterProcess.run(
                    Map.of(),
                    "config",
                    "get",
                    "a.txt",
                    "--server=127.0.0.1:" + server.port(),
                    "--ca=" + file("ca.crt"),
                    "--cert=" + file("own.crt"),
                    "--key=" + file("own.key"))) {
                assertThat(command.exitCode()).as("%s", command.output()).isZero();
                assertThat(command.output()).contains("last.pem");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "openssl pkey -in orders.key -aes128 -passout pass:secret, contains an encrypted private key",
        "openssl ec -in orders.key -aes128 -passout pass:secret,   contains an encrypted private key",
        "cat server.key,                                           does not match the certificate",
        "openssl genrsa -traditional 2048,                         does not match the certificate"
    })
    void anUnusableKeyGetsAnErrorWithItsCause(String generate, String cause) throws Exception {
        run(generate + " >bad.key");

        assertThatThrownBy(() -> RosterClient.builder().tls(file("orders.crt"), file("bad.key"), file("ca.crt")))
                .hasMessageContaining("bad.key " + cause);
        try (RosterProcess server = RosterProcess.launchOn(
                port, Map.of(), "--tls-cert=" + file("orders.crt"), "--tls-key=" + file("bad.key"))) {
            assertThat(server.exitCode()).isEqualTo(2);
            assertThat(server.output()).anyMatch(line -> line.contains("bad.key " + cause));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ED25519", "RSA-PSS"})
    void theServerRejectsAKeyThatItsTlsCannotUse(String algorithm) throws Exception {
        run("openssl genpkey -algorithm " + algorithm + " -out own.key; issue own ca");

        try (RosterProcess server = RosterProcess.launchOn(
                port, Map.of(), "--tls-cert=" + file("own.crt"), "--tls-key=" + file("own.key"))) {
            assertThat(server.exitCode()).isEqualTo(2);
            assertThat(server.output()).anyMatch(line -> line.contains("expected: an RSA or ECDSA key"));
        }
    }

    @Test
    void theNextConnectionUsesEachRenewedCertificate() throws Exception {
        run("issue second other; issue third ca");
        try (RosterClient client = client()) {
            assertThat(rejectionsUntilACallSucceeds(client, "ca")).isZero();
            run("mount second ca");
            assertThat(rejectionsUntilACallSucceeds(client, "other")).isZero();
            run("mount third ca");
            assertThat(rejectionsUntilACallSucceeds(client, "ca")).isZero();
        }
    }

    @Test
    void aClientWithoutACertificateTrustsARenewedCa() throws Exception {
        run("issue renewed other");
        try (RosterClient client = RosterClient.builder()
                .servers("127.0.0.1:" + port)
                .timeout(Timeouts.PROCESS)
                .tls(file("secret/ca.crt"))
                .build()) {
            run("mount orders other");
            try (TestServer server =
                    TestServer.startOn(port, "--tls-cert=" + file("renewed.crt"), "--tls-key=" + file("renewed.key"))) {
                client.registerInstance("orders", "127.0.0.1", 80);

                assertThat(client.serverStatus().toString()).contains("127.0.0.1:" + server.port());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rm secret/..data/tls.key",
                "head -c 300 orders.crt >secret/tls.crt",
                "{ cat other.crt; head -c 300 ca.crt; } >secret/ca.crt",
                "cp server.key secret/tls.key",
                "rm secret/..data/tls.key; mkfifo secret/..data/tls.key"
            })
    void theLastGoodFilesStayInUse(String damage) throws Exception {
        try (RosterClient client = client()) {
            run(damage);

            assertThat(rejectionsUntilACallSucceeds(client, "ca")).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "issue bad other,  0,    main port, no trusted CA has signed it",
        "issue bad ca -1,  1000, gRPC port, it or its chain has expired"
    })
    void aRejectedCertificateIsLoggedButAnEmptyConnectionIsNot(String issue, int offset, String portName, String cause)
            throws Exception {
        run(issue);
        try (RosterProcess server = start("ca")) {
            new Socket(InetAddress.getLoopbackAddress(), port + offset).close();
            try (RosterClient client = RosterClient.builder()
                    .servers("127.0.0.1:" + (port + offset))
                    .tls(file("bad.crt"), file("bad.key"), file("ca.crt"))
                    .build()) {
                var unused = client.getAllInstancesAsync("orders");

                await().atMost(Timeouts.PROCESS).until(() -> rejections(server) > 0);
            }
            assertThat(server.output())
                    .filteredOn(line -> line.contains("certificates rejected"))
                    .first()
                    .asString()
                    .contains(
                            " 1 client certificates rejected on the " + portName,
                            "from 127.0.0.1: " + cause,
                            "subject: CN=bad");
        }
    }

    @Test
    void aClientWithoutTlsLearnsThatTheServerMayRequireIt() {
        try (TestServer server =
                        TestServer.start("--tls-cert=" + file("server.crt"), "--tls-key=" + file("server.key"));
                RosterClient client = server.client().build()) {
            var unused = client.getAllInstancesAsync("orders");

            await().atMost(Timeouts.EVENT)
                    .untilAsserted(
                            () -> assertThat(client.serverStatus().toString()).contains("the server may require TLS"));
        }
    }

    private RosterClient client() {
        return RosterClient.builder()
                .servers("127.0.0.1:" + port)
                .timeout(Timeouts.PROCESS)
                .tls(file("secret/tls.crt"), file("secret/tls.key"), file("secret/ca.crt"))
                .build();
    }

    private long rejectionsUntilACallSucceeds(RosterClient client, String clientAuthority) throws InterruptedException {
        try (RosterProcess server = start(clientAuthority)) {
            client.registerInstance("orders-" + server.pid(), "127.0.0.1", 80);
            server.kill();
            return rejections(server);
        }
    }

    private RosterProcess start(String clientAuthority) {
        return RosterProcess.startOn(
                port,
                "--tls-cert=" + file("server.crt"),
                "--tls-key=" + file("server.key"),
                "--tls-client-ca=" + file(clientAuthority + ".crt"));
    }

    private static long rejections(RosterProcess server) {
        return server.output().stream()
                .filter(line -> line.contains("certificates rejected"))
                .count();
    }

    private Path file(String name) {
        return folder.resolve(name);
    }

    private void run(String script) throws Exception {
        Packages.run(folder, FUNCTIONS + script).succeeded();
    }
}
