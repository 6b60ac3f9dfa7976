// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.fixture.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No certificate of a bundle is dropped silently. */
class PemFileTest {

    @TempDir
    private Path folder;

    @Test
    void aBlockWithNoBreakSpacesIsRead() throws IOException {
        PemFile bundle = write(pem("CN=first") + pem("CN=second").replace(' ', '\u00A0'));

        assertThat(bundle.certificates())
                .map(each -> each.getSubjectX500Principal().getName())
                .containsExactly("CN=first", "CN=second");
    }

    @Test
    void aBlockInPkcs7IsRejected() throws IOException, CertificateException {
        byte[] second = CertificateFactory.getInstance("X.509")
                .generateCertPath(write(pem("CN=second")).certificates())
                .getEncoded("PKCS7");
        PemFile bundle = write(pem("CN=first") + "-----BEGIN PKCS7-----\n"
                + Base64.getMimeEncoder().encodeToString(second) + "\n-----END PKCS7-----\n");

        assertThatThrownBy(bundle::certificates).hasMessageContaining("ca.pem contains PKCS #7");
    }

    private String pem(String subject) throws IOException {
        return Files.readString(
                new TestCertificates("Roster tests").issue(subject).certificateIn(folder.resolve("one.pem")));
    }

    private PemFile write(String text) throws IOException {
        return new PemFile("ca", Files.writeString(folder.resolve("ca.pem"), text));
    }
}
