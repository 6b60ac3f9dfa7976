// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.RosterServer;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.security.files.UnusableFileException;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member does not start with a key or a certificate that the other members would reject. */
class MemberKeysTest {

    private final TestCertificates authority = new TestCertificates("Roster tests");
    private final Path folder;

    MemberKeysTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @ParameterizedTest
    @CsvSource({"EC, 521, has a curve of 521 bits", "RSA, 768, has a key of 768 bits"})
    void aKeyThatMembersRejectFailsTheStart(String algorithm, int bits, String problem) throws Exception {
        RosterServer.Builder server = serverWith(algorithm, bits);

        assertThatThrownBy(() -> startAsMember(server))
                .isInstanceOf(UnusableFileException.class)
                .hasMessageContainingAll("tls-key", problem, "P-256 or P-384");
        assertThat(folder.resolve("data/durable")).doesNotExist();
    }

    @Test
    void aCertificateOnlyForServersFailsTheStart() throws Exception {
        RosterServer.Builder server = serverWith("EC", 256, purposes(KeyPurposeId.id_kp_serverAuth));

        assertThatThrownBy(() -> startAsMember(server))
                .isInstanceOf(UnusableFileException.class)
                .hasMessageContainingAll("tls-cert", "both serverAuth and clientAuth");
    }

    @Test
    void aKeyThatMayNotSignFailsTheStart() throws Exception {
        RosterServer.Builder server = serverWith("RSA", 2048, usage(KeyUsage.keyEncipherment));

        assertThatThrownBy(() -> startAsMember(server))
                .isInstanceOf(UnusableFileException.class)
                .hasMessageContainingAll("tls-cert", "digitalSignature");
    }

    @ParameterizedTest
    @CsvSource({"EC, 256", "EC, 384", "RSA, 2048"})
    void aMemberStartsWithTheKeysOfTheManual(String algorithm, int bits) throws Exception {
        RosterServer.Builder server = serverWith(
                algorithm,
                bits,
                usage(KeyUsage.digitalSignature),
                purposes(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth));

        assertThatCode(() -> startAsMember(server)).doesNotThrowAnyException();
    }

    @Test
    void aStandaloneServerNeedsNeither() throws Exception {
        RosterServer.Builder server = serverWith("EC", 521, purposes(KeyPurposeId.id_kp_serverAuth));

        assertThatCode(() -> server.start().close()).doesNotThrowAnyException();
    }

    private static Extension usage(int bits) throws IOException {
        return Extension.create(Extension.keyUsage, true, new KeyUsage(bits));
    }

    private static Extension purposes(KeyPurposeId... purposes) throws IOException {
        return Extension.create(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
    }

    private RosterServer.Builder serverWith(String algorithm, int bits, Extension... extensions)
            throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        TestCertificates.Issued issued = authority.issue("CN=member", generator.generateKeyPair(), extensions);
        return RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .set(Setting.DURABLE, true)
                .set(Setting.TLS_CERT, issued.certificateIn(folder.resolve("server.pem")))
                .set(Setting.TLS_KEY, issued.keyIn(folder.resolve("server.key")));
    }

    private void startAsMember(RosterServer.Builder server) throws IOException {
        int port = Ports.free();
        server.set(Setting.CLUSTER_PORT, port)
                .set(Setting.CLUSTER_MEMBERS, "127.0.0.1:" + port)
                .set(Setting.CLUSTER_CA, authority.certificateIn(folder.resolve("ca.pem")))
                .set(Setting.LEAVE_GRACE, 0)
                .start()
                .close();
    }
}
