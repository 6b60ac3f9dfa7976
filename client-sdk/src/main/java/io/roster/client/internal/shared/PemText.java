// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.shared;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Security;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The content of a PEM file at one moment. Its errors name the file, and never quote it. Immutable. */
public record PemText(Path path, String text) {

    /** As lenient as Netty's reader. The last group is missing if the file ends early. */
    private static final Pattern BLOCK = Pattern.compile("(?s)-BEGIN([^-\\r\\n]*)-*+(.*?)(?:(-END[^-\\r\\n]*-)|\\z)");

    private static final Pattern ENCRYPTED_KEY =
            Pattern.compile("-BEGIN ENCRYPTED PRIVATE KEY-|Proc-Type: *4, *ENCRYPTED");

    /** The certificates in the order of the file; at least one. */
    public X509Certificate[] certificates() throws IOException {
        if (!blocks("PKCS7").isEmpty()) {
            throw new IOException(path + " contains PKCS #7 (expected: what openssl pkcs7 -print_certs writes)");
        }
        List<X509Certificate> certificates = new ArrayList<>();
        for (byte[] der : blocks("CERTIFICATE")) {
            try {
                certificates.add((X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der)));
            } catch (CertificateException unreadable) {
                throw new IOException(path + " contains an unreadable certificate", unreadable);
            }
        }
        if (certificates.isEmpty()) {
            throw new IOException(path + " contains no certificate (expected: certificates in PEM, saved as UTF-8)");
        }
        return certificates.toArray(new X509Certificate[0]);
    }

    /** The private key of the file, which must belong to the certificate. */
    public PrivateKey privateKeyOf(X509Certificate certificate, Path certificateFile) throws IOException {
        if (ENCRYPTED_KEY.matcher(text).find()) {
            throw new IOException(path + " contains an encrypted private key"
                    + " (expected: an unencrypted one, as openssl pkey writes it)");
        }
        List<byte[]> keys = blocks("PRIVATE KEY");
        if (keys.isEmpty()) {
            throw new IOException(path + " contains no private key (expected: PKCS #1, SEC 1 or PKCS #8 in PEM)");
        }
        try {
            return PrivateKeys.matching(certificate.getPublicKey(), keys.get(0))
                    .orElseThrow(() -> new IOException(
                            path + " does not match the certificate (expected: the key of " + certificateFile + ")"));
        } catch (GeneralSecurityException unknownAlgorithm) {
            throw new IOException(
                    "this Java runtime cannot read the key in " + path + ": " + unknownAlgorithm.getMessage()
                            + missingModule(),
                    unknownAlgorithm);
        }
    }

    /** What to append to a TLS error if the runtime has no elliptic curves, which each handshake needs. */
    public static String missingModule() {
        return Security.getAlgorithms("KeyFactory").contains("EC")
                ? ""
                : "; this Java runtime lacks the module jdk.crypto.ec";
    }

    private List<byte[]> blocks(String kind) throws IOException {
        List<byte[]> found = new ArrayList<>();
        for (Matcher block = BLOCK.matcher(text); block.find(); ) {
            if (block.group(3) == null) {
                throw new IOException(path + " is incomplete: its last block has no END line");
            }
            if (block.group(1).contains(kind)) {
                found.add(decode(block.group(2)));
            }
        }
        return found;
    }

    private byte[] decode(String base64) throws IOException {
        try {
            return Base64.getMimeDecoder().decode(base64);
        } catch (IllegalArgumentException damaged) {
            throw new IOException(path + " contains invalid Base64", damaged);
        }
    }

    /** Without the key. */
    @Override
    public String toString() {
        return path.toString();
    }
}
