// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import io.roster.server.security.files.UnusableFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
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

    /** The JDK's default for {@code jdk.certpath.disabledAlgorithms}. */
    private static final int MIN_RSA_BITS = 1_024;

    /** The bit in the key usage; RFC 5280, 4.2.1.3. */
    private static final int DIGITAL_SIGNATURE = 0;

    /** The extended key usages of RFC 5280, 4.2.1.12. */
    private static final List<String> SERVER_AND_CLIENT_AUTH = List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");

    private static final String ANY_USAGE = "2.5.29.37.0";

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

    /**
     * Checks what members demand of each other, which is more than most clients demand of a server.
     *
     * @throws UnusableFileException if every TLS handshake between members would fail
     */
    void requireUsableBetweenMembers(PemFile certificateFile, PemFile keyFile) throws UnusableFileException {
        String expected = "RSA with at least 1024 bits, or ECDSA with the curve P-256 or P-384";
        if (key instanceof ECKey ec) {
            int bits = ec.getParams().getCurve().getField().getFieldSize();
            // BoringSSL, as Netty uses it, verifies signatures only with these two curves.
            if (bits != 256 && bits != 384) {
                throw keyFile.unusable("has a curve of " + bits + " bits, which the other members reject", expected);
            }
        }
        if (key instanceof RSAKey rsa && rsa.getModulus().bitLength() < MIN_RSA_BITS) {
            throw keyFile.unusable(
                    "has a key of " + rsa.getModulus().bitLength() + " bits, which the other members reject", expected);
        }
        boolean[] keyUsage = chain.get(0).getKeyUsage();
        if (keyUsage != null && !keyUsage[DIGITAL_SIGNATURE]) {
            throw certificateFile.unusable("has a key usage that the other members reject", "digitalSignature");
        }
        List<String> usages;
        try {
            usages = chain.get(0).getExtendedKeyUsage();
        } catch (CertificateParsingException invalid) {
            throw certificateFile.unusable("has an invalid extended key usage", "serverAuth and clientAuth");
        }
        if (usages != null && !usages.contains(ANY_USAGE) && !usages.containsAll(SERVER_AND_CLIENT_AUTH)) {
            throw certificateFile.unusable(
                    "has an extended key usage that the other members reject", "both serverAuth and clientAuth");
        }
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
