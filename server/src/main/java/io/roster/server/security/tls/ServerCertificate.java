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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A certificate chain and its private key. Immutable.
 *
 * @param file where the certificate comes from
 */
record ServerCertificate(Path file, List<X509Certificate> chain, PrivateKey key) {

    private static final Logger log = LoggerFactory.getLogger(ServerCertificate.class);

    /**
     * Reads a certificate chain and its key.
     *
     * @throws UnusableFileException if a file is invalid or unreadable, or if the key does not match the certificate
     */
    static ServerCertificate read(PemFile certificateFile, PemFile keyFile) throws UnusableFileException {
        List<X509Certificate> chain = certificateFile.certificates();
        X509Certificate certificate = chain.get(0);
        PrivateKey key = keyFile.privateKeyOf(certificate, certificateFile.path());
        // BoringSSL, as Netty uses it, would fail each handshake with any other key.
        if (!List.of("RSA", "EC").contains(key.getAlgorithm())) {
            throw keyFile.unusable("contains an " + key.getAlgorithm() + " key", "an RSA or ECDSA key");
        }
        for (int i = 1; i < chain.size(); i++) {
            if (!chain.get(i - 1).getIssuerX500Principal().equals(chain.get(i).getSubjectX500Principal())) {
                throw certificateFile.unusable(
                        "has a certificate that its issuer does not follow", "a certificate chain in order");
            }
        }
        ServerCertificate read = new ServerCertificate(certificateFile.path(), chain, key);
        if (!read.problem().isEmpty()) {
            log.error("{}; clients will reject it", read.problem());
        }
        return read;
    }

    /** Why the certificate is not valid now; empty if it is. */
    @SuppressWarnings("JavaUtilDate") // The type of the JDK's certificates.
    String problem() {
        X509Certificate certificate = chain.get(0);
        try {
            certificate.checkValidity();
            return "";
        } catch (CertificateExpiredException late) {
            return "tls-cert: " + file + " has expired at "
                    + certificate.getNotAfter().toInstant();
        } catch (CertificateNotYetValidException early) {
            return "tls-cert: " + file + " is not valid before "
                    + certificate.getNotBefore().toInstant();
        }
    }

    /** Without the key. */
    @Override
    public String toString() {
        return file.toString();
    }
}
