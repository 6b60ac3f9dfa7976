// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import io.roster.server.security.files.SettingFiles;
import io.roster.server.security.files.UnusableFileException;
import io.roster.server.shared.PemText;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * A PEM file that a setting names. Immutable.
 *
 * @param setting for messages
 * @param content null if it is read from the path
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record PemFile(String setting, Path path, byte @Nullable [] content) {

    private static final int MAX_BYTES = 1 << 20;

    public PemFile(String setting, Path path) {
        this(setting, path, null);
    }

    /** Trusts only the certificates of the file. */
    public TrustManagerFactory trust() throws UnusableFileException {
        List<X509Certificate> certificates = certificates();
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (int i = 0; i < certificates.size(); i++) {
                store.setCertificateEntry("authority-" + i, certificates.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return factory;
        } catch (GeneralSecurityException | IOException failure) {
            throw unusable("cannot be used: " + failure.getMessage(), "CA certificates");
        }
    }

    /** Reads the certificates of the file; at least one. The file may also hold their key. */
    List<X509Certificate> certificates() throws UnusableFileException {
        PemText pem = read("certificates in PEM");
        try {
            return List.of(pem.certificates());
        } catch (IOException invalid) {
            throw new UnusableFileException(setting, invalid);
        }
    }

    /** Reads the private key of the file, which must belong to a certificate. */
    PrivateKey privateKeyOf(X509Certificate certificate, Path certificateFile) throws UnusableFileException {
        PemText pem = read("an unencrypted private key in PEM: PKCS #1, SEC 1 or PKCS #8");
        try {
            return pem.privateKeyOf(certificate, certificateFile);
        } catch (IOException invalid) {
            throw new UnusableFileException(setting, invalid);
        }
    }

    UnusableFileException unusable(String problem, String expected) {
        return new UnusableFileException(setting, path, problem, expected);
    }

    private PemText read(String expected) throws UnusableFileException {
        String text = content == null
                ? SettingFiles.text(setting, path, MAX_BYTES, expected)
                : SettingFiles.decode(setting, path, content, expected);
        return new PemText(path, text);
    }
}
