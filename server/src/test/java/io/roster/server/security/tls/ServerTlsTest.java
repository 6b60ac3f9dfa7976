// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.roster.server.fixture.TestCertificates;
import io.roster.server.security.files.FileWatcher;
import io.roster.server.security.files.FileWatching;
import io.roster.server.security.files.UnusableFileException;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Objects;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server's certificate and the trusted authorities, while their files change. */
class ServerTlsTest {

    @TempDir
    Path folder;

    private final TestCertificates authority = new TestCertificates("Roster tests");
    private final FileWatcher watch = new FileWatcher(new Workers());
    private Path certificate = Path.of("");
    private Path key = Path.of("");

    @BeforeEach
    void issue() {
        TestCertificates.Issued first = authority.issue("CN=first");
        certificate = first.certificateIn(folder.resolve("server.pem"));
        key = first.keyIn(folder.resolve("server.key"));
    }

    @AfterEach
    void close() {
        watch.close();
    }

    @Test
    void theCertificateOfTheFilesIsUsed() throws IOException {
        assertThat(certificateOf(open())).isEqualTo("CN=first");
    }

    @Test
    void aKeyInSec1IsAccepted() throws IOException {
        TestCertificates.Issued issued = authority.issue("CN=second");
        issued.certificateIn(certificate);
        try (JcaPEMWriter pem = new JcaPEMWriter(Files.newBufferedWriter(key))) {
            pem.writeObject(issued.keys().getPrivate());
        }

        assertThat(key).content().startsWith("-----BEGIN EC PRIVATE KEY-----");
        assertThat(certificateOf(open())).isEqualTo("CN=second");
    }

    @Test
    void aNewCertificateIsUsedOnceItsKeyIsPresent() throws IOException {
        ServerTls tls = open();
        TestCertificates.Issued second = authority.issue("CN=second");
        second.certificateIn(certificate);
        FileWatching.at(watch);
        assertThat(certificateOf(tls)).as("certificate with the old key").isEqualTo("CN=first");
        second.keyIn(key);
        FileWatching.at(watch);
        assertThat(certificateOf(tls)).isEqualTo("CN=second");
    }

    @Test
    void aHandshakeKeepsItsCertificateDuringAChange() throws IOException {
        ServerTls tls = open();
        String alias = tls.keys().chooseEngineServerAlias("EC", null, null);
        TestCertificates.Issued second = authority.issue("CN=second");
        second.certificateIn(certificate);
        second.keyIn(key);
        FileWatching.at(watch);
        assertThat(certificateOf(tls)).isEqualTo("CN=second");
        assertThat(tls.keys().getCertificateChain(alias)[0].getSubjectX500Principal())
                .hasToString("CN=first");
        assertThat(tls.keys().getPrivateKey(alias))
                .isNotEqualTo(tls.keys().getPrivateKey(tls.keys().chooseEngineServerAlias("EC", null, null)));
    }

    @Test
    void anUnreadableFileKeepsTheLastCertificate() throws IOException {
        ServerTls tls = open();
        Files.delete(key);
        FileWatching.at(watch);
        Files.writeString(certificate, "-----BEGIN CERTIFICATE-----\nAAAA\n");
        FileWatching.at(watch);
        assertThat(certificateOf(tls)).isEqualTo("CN=first");
    }

    @Test
    void aServerKnowsThatItsCertificateHasExpired() throws IOException {
        ServerTls tls = open();
        assertThat(tls.problem()).isEmpty();
        TestCertificates.Issued late = authority.issue("CN=late", Duration.ofHours(-1));
        late.certificateIn(certificate);
        late.keyIn(key);
        FileWatching.at(watch);
        assertThat(tls.problem()).startsWith("tls-cert: " + certificate + " has expired at 20");
    }

    @Test
    void aKeyOfAnotherCertificateIsRefusedAtStartup() {
        authority.issue("CN=other").keyIn(key);
        refused("tls-key", "server.key does not match the certificate");
    }

    @Test
    void aChainOutOfOrderIsRejected() throws IOException {
        String own = Files.readString(certificate);
        Files.writeString(certificate, own + Files.readString(authority.certificateIn(folder.resolve("ca.pem"))));
        assertThat(certificateOf(open())).isEqualTo("CN=first");
        Files.writeString(certificate, own + own);
        refused("tls-cert", "a certificate chain in order");
    }

    @Test
    void missingAndInvalidFilesAreRefusedWithOneLine() throws IOException {
        Path full = Files.copy(certificate, folder.resolve("kept.pem"));
        Files.delete(certificate);
        refused("tls-cert", "server.pem does not exist");
        Files.writeString(certificate, "no pem at all");
        refused("tls-cert", "server.pem");
        Files.writeString(certificate, "");
        refused("tls-cert", "server.pem");
        String pem = Files.readString(full);
        Files.writeString(certificate, pem.substring(0, pem.length() / 2));
        refused("tls-cert", "server.pem");
        Files.copy(full, certificate, StandardCopyOption.REPLACE_EXISTING);
        Files.writeString(key, "-----BEGIN RSA PRIVATE KEY-----\nAAAA\n-----END RSA PRIVATE KEY-----\n");
        refused("tls-key", "does not match the certificate");
        Files.writeString(key, "-----BEGIN PRIVATE KEY-----\nAAAAA\n-----END PRIVATE KEY-----\n");
        refused("tls-key", "contains invalid Base64");
        Files.writeString(key, pem);
        refused("tls-key", "contains no private key");
        Files.writeString(key, "x".repeat(2 << 20));
        refused("tls-key", "is larger than 1048576 bytes");
    }

    @Test
    void clientsOfANewAuthorityAreTrustedOnceTheFileHasIt() throws Exception {
        Path trusted = authority.certificateIn(folder.resolve("clients.pem"));
        ServerTls tls = ServerTls.open(new TlsFiles(certificate, key, trusted, TlsFiles.ClientAuth.REQUIRED), watch);
        TestCertificates other = new TestCertificates("Others");
        X509Certificate ours = authority.issue("CN=ours").certificate();
        X509Certificate theirs = other.issue("CN=theirs").certificate();
        X509Certificate late = authority.issue("CN=late", Duration.ofHours(-1)).certificate();
        assertThat(trusts(tls, ours)).isTrue();
        assertThat(trusts(tls, theirs)).isFalse();
        assertThat(trusts(tls, late)).as("expired certificate").isFalse();
        other.certificateIn(trusted);
        FileWatching.at(watch);
        assertThat(trusts(tls, ours)).isFalse();
        assertThat(trusts(tls, theirs)).isTrue();
        Files.writeString(trusted, "");
        FileWatching.at(watch);
        assertThat(trusts(tls, theirs)).isTrue();
    }

    private static boolean trusts(ServerTls tls, X509Certificate client) {
        try {
            Objects.requireNonNull(tls.trust()).checkClientTrusted(new X509Certificate[] {client}, "ECDHE_ECDSA");
            return true;
        } catch (CertificateException distrusted) {
            return false;
        }
    }

    private ServerTls open() throws IOException {
        return ServerTls.open(new TlsFiles(certificate, key, null, TlsFiles.ClientAuth.NONE), watch);
    }

    private static String certificateOf(ServerTls tls) {
        String alias = tls.keys().chooseEngineServerAlias("EC", null, null);
        return tls.keys()
                .getCertificateChain(alias)[0]
                .getSubjectX500Principal()
                .toString();
    }

    private void refused(String... expected) {
        assertThatExceptionOfType(UnusableFileException.class)
                .isThrownBy(this::open)
                .satisfies(refusal ->
                        assertThat(refusal.getMessage()).contains(expected).doesNotContain("\n"));
    }
}
