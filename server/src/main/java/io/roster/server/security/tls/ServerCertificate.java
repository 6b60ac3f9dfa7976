// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import io.roster.server.security.files.UnusableFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A certificate chain and its private key. Immutable.
 *
 * @param file where the certificate comes from
 * @param alias a unique name, so that all steps of a TLS handshake use the same certificate
 */
record ServerCertificate(Path file, List<X509Certificate> chain, String alias, X509ExtendedKeyManager keys) {

    private static final Logger log = LoggerFactory.getLogger(ServerCertificate.class);

    private static final char[] NO_PASSWORD = {};

    /**
     * Reads a certificate chain and its key.
     *
     * @throws UnusableFileException if a file is invalid or unreadable, or if the key does not match the certificate
     */
    static ServerCertificate read(PemFile certificateFile, PemFile keyFile, String alias) throws UnusableFileException {
        List<X509Certificate> chain = certificateFile.certificates();
        X509Certificate certificate = chain.get(0);
        PrivateKey key = keyFile.privateKeyOf(certificate, certificateFile.path());
        // BoringSSL, as Netty uses it, would fail each handshake with any other key.
        if (!List.of("RSA", "EC").contains(key.getAlgorithm())) {
            throw keyFile.unusable("contains an " + key.getAlgorithm() + " key", "an RSA or ECDSA key");
        }
        try {
            ServerCertificate read =
                    new ServerCertificate(certificateFile.path(), chain, alias, keyManager(alias, chain, key));
            if (!read.problem().isEmpty()) {
                log.error("{}; clients will reject it", read.problem());
            }
            return read;
        } catch (GeneralSecurityException | IOException failure) {
            throw certificateFile.unusable("cannot be used: " + failure.getMessage(), "a certificate chain in order");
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

    private static X509ExtendedKeyManager keyManager(String alias, List<X509Certificate> chain, PrivateKey key)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(alias, key, NO_PASSWORD, chain.toArray(new X509Certificate[0]));
        KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(store, NO_PASSWORD);
        for (KeyManager manager : factory.getKeyManagers()) {
            if (manager instanceof X509ExtendedKeyManager keys) {
                return keys;
            }
        }
        throw new GeneralSecurityException("this JDK has no key manager for X.509");
    }
}
