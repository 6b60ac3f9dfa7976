// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import io.roster.server.security.files.UnusableFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The certificate chain and the private key of a command. Immutable.
 *
 * @param file where the certificate comes from
 */
public record ClientCertificate(Path file, List<X509Certificate> chain, PrivateKey key) {

    /**
     * Parses the contents of {@code --cert} and {@code --key}, in the same formats as those of the server.
     *
     * @throws UnusableFileException if a file is invalid, if the two do not match, or if the certificate
     *     is not valid now
     */
    @SuppressWarnings("JavaUtilDate") // The type of the JDK's certificates.
    public static ClientCertificate parse(Path certificate, byte[] certificatePem, Path key, byte[] keyPem)
            throws UnusableFileException {
        PemFile certificateFile = new PemFile("--cert", certificate, certificatePem);
        List<X509Certificate> chain = certificateFile.certificates();
        X509Certificate own = chain.get(0);
        PrivateKey privateKey = new PemFile("--key", key, keyPem).privateKeyOf(own, certificate);
        try {
            own.checkValidity();
        } catch (CertificateExpiredException late) {
            throw certificateFile.unusable("has expired at " + own.getNotAfter().toInstant(), "a renewed certificate");
        } catch (CertificateNotYetValidException early) {
            throw certificateFile.unusable(
                    "is not valid before " + own.getNotBefore().toInstant(), "a certificate that is valid now");
        }
        return new ClientCertificate(certificate, chain, privateKey);
    }

    /** Without the key. */
    @Override
    public String toString() {
        return file + " (issued by " + chain.get(0).getIssuerX500Principal() + ')';
    }
}
