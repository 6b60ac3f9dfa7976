// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.shared;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Optional;

/** Decodes private keys, of which the JDK reads only PKCS #8. Stateless; thread: any. */
final class PrivateKeys {

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 1, 0};
    private static final byte[] CHALLENGE = {1, 2, 3, 4, 5, 6, 7, 8};

    private PrivateKeys() {}

    /**
     * Returns the private key that belongs to a public one, or nothing if the bytes are not that key.
     *
     * @param der an unencrypted key in PKCS #8, PKCS #1 or SEC 1
     * @throws GeneralSecurityException if this Java runtime lacks the algorithm of the public key
     */
    static Optional<PrivateKey> matching(PublicKey publicKey, byte[] der) throws GeneralSecurityException {
        KeyFactory factory = KeyFactory.getInstance(publicKey.getAlgorithm());
        return decode(factory, der)
                .or(() -> decode(factory, wrap(algorithmIdentifier(publicKey), der)))
                .filter(key -> match(publicKey, key));
    }

    private static Optional<PrivateKey> decode(KeyFactory factory, byte[] pkcs8) {
        try {
            return Optional.of(factory.generatePrivate(new PKCS8EncodedKeySpec(pkcs8)));
        } catch (InvalidKeySpecException otherFormat) {
            return Optional.empty();
        }
    }

    /** PKCS #8 is a version, an algorithm, and the key in PKCS #1 or SEC 1 (RFC 5208, section 5). */
    private static byte[] wrap(byte[] algorithm, byte[] key) {
        return element(SEQUENCE, VERSION_0, algorithm, element(OCTET_STRING, key));
    }

    /** The first element of an encoded public key, which includes the curve (RFC 5280, section 4.1). */
    private static byte[] algorithmIdentifier(PublicKey key) {
        ByteBuffer der = ByteBuffer.wrap(key.getEncoded());
        readHeader(der);
        int start = der.position();
        int length = readHeader(der);
        return Arrays.copyOfRange(der.array(), start, der.position() + length);
    }

    /** Reads the tag and the length of a DER element, and returns the length. */
    private static int readHeader(ByteBuffer der) {
        int first = der.getShort() & 0xff;
        if (first < 0x80) {
            return first;
        }
        int length = 0;
        for (int i = 0; i < first - 0x80; i++) {
            length = (length << 8) | (der.get() & 0xff);
        }
        return length;
    }

    private static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(tag);
        if (length < 0x80) {
            der.write(length);
        } else {
            int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8;
            der.write(0x80 + lengthBytes);
            for (int i = lengthBytes - 1; i >= 0; i--) {
                der.write(length >> (8 * i));
            }
        }
        Arrays.stream(parts).forEach(der::writeBytes);
        return der.toByteArray();
    }

    private static boolean match(PublicKey publicKey, PrivateKey key) {
        if (publicKey instanceof RSAKey expected && key instanceof RSAKey actual) {
            return expected.getModulus().equals(actual.getModulus());
        }
        String algorithm = switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "DSA" -> "SHA256withDSA";
            default -> key.getAlgorithm();
        };
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(CHALLENGE);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(CHALLENGE);
            return signature.verify(signed);
        } catch (GeneralSecurityException otherCurve) {
            return false;
        }
    }
}
