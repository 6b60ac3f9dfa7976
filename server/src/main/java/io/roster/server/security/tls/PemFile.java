// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.tls;

import io.roster.server.security.files.SettingFiles;
import io.roster.server.security.files.UnusableFileException;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Security;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A PEM file. Immutable.
 *
 * @param setting the setting that names the file, for messages
 * @param content null if it is read from the path
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record PemFile(String setting, Path path, byte @Nullable [] content) {

    private static final int MAX_BYTES = 1 << 20;
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN ((?:RSA |EC )?PRIVATE KEY)-----([^-]+)-----END \\1-----");
    private static final Pattern ENCRYPTED_KEY =
            Pattern.compile("-----BEGIN ENCRYPTED PRIVATE KEY-----|Proc-Type: *4, *ENCRYPTED");
    private static final Pattern NO_CERTIFICATE =
            Pattern.compile("(?s)-----BEGIN ([A-Z ]*(?:PRIVATE KEY|PARAMETERS))-----.*?-----END \\1-----\\s*");
    private static final String CERTIFICATES = "certificates in PEM";
    private static final String PRIVATE_KEY = "an unencrypted private key in PEM: PKCS #1, SEC 1 or PKCS #8";

    PemFile(String setting, Path path) {
        this(setting, path, null);
    }

    /** Reads the certificates of the file; at least one. The file may also hold their key. */
    List<X509Certificate> certificates() throws UnusableFileException {
        byte[] pem = NO_CERTIFICATE
                .matcher(new String(bytes(CERTIFICATES), StandardCharsets.ISO_8859_1))
                .replaceAll("")
                .getBytes(StandardCharsets.ISO_8859_1);
        List<X509Certificate> certificates;
        try {
            certificates =
                    CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem)).stream()
                            .map(X509Certificate.class::cast)
                            .toList();
        } catch (CertificateException unreadable) {
            throw unusable("contains no readable certificate", CERTIFICATES);
        }
        if (certificates.isEmpty()) {
            throw unusable("contains no certificate", CERTIFICATES);
        }
        return certificates;
    }

    /** Reads the private key of the file, which must belong to a certificate. */
    PrivateKey privateKeyOf(X509Certificate certificate, Path certificateFile) throws UnusableFileException {
        try {
            return PrivateKeys.matching(certificate.getPublicKey(), encodedKey())
                    .orElseThrow(() -> unusable("does not match the certificate", "the key of " + certificateFile));
        } catch (GeneralSecurityException unknownAlgorithm) {
            String algorithms = Security.getAlgorithms("KeyFactory").contains("EC")
                    ? "RSA or ECDSA"
                    : "RSA, because this Java runtime lacks the module jdk.crypto.ec";
            throw unusable("contains an unreadable private key", PRIVATE_KEY + "; " + algorithms);
        }
    }

    private byte[] encodedKey() throws UnusableFileException {
        String pem = new String(bytes(PRIVATE_KEY), StandardCharsets.US_ASCII);
        Matcher key = KEY.matcher(pem);
        if (!key.find()) {
            throw ENCRYPTED_KEY.matcher(pem).find()
                    ? unusable("contains an encrypted private key", "an unencrypted one, as openssl pkey writes it")
                    : unusable("contains no private key", PRIVATE_KEY);
        }
        try {
            return Base64.getMimeDecoder().decode(key.group(2));
        } catch (IllegalArgumentException notBase64) {
            throw unusable("contains an unreadable private key", PRIVATE_KEY);
        }
    }

    private byte[] bytes(String expected) throws UnusableFileException {
        return SettingFiles.withoutByteOrderMark(
                content == null ? SettingFiles.read(setting, path, MAX_BYTES, expected) : content);
    }

    UnusableFileException unusable(String problem, String expected) {
        return new UnusableFileException(setting, path, problem, expected);
    }
}
