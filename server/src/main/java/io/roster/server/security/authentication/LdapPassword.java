// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * What a user of the LDAP directory has typed to log in. Only a bind shows whether an account is locked, whatever the
 * directory's product, so the console needs the password for each renewal. No server stores it: the browser's cookie
 * has it, encrypted with AES-GCM. Immutable.
 */
record LdapPassword(String name, String password) {

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    /** The padding hides the length of the password. */
    private static final int BLOCK_BYTES = 128;

    /**
     * Encrypts it for one login.
     *
     * @param tokenKey the key that signs the token
     */
    String seal(byte[] tokenKey, String login) {
        byte[] nameBytes = name.getBytes(UTF_8);
        byte[] passwordBytes = password.getBytes(UTF_8);
        int length = 2 * Integer.BYTES + nameBytes.length + passwordBytes.length;
        ByteBuffer plain = ByteBuffer.allocate((length / BLOCK_BYTES + 1) * BLOCK_BYTES)
                .putInt(nameBytes.length)
                .put(nameBytes)
                .putInt(passwordBytes.length)
                .put(passwordBytes);
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            byte[] encrypted =
                    cipher(Cipher.ENCRYPT_MODE, tokenKey, login, nonce).doFinal(plain.array());
            return Base64.getUrlEncoder().withoutPadding().encodeToString(Bytes.concat(nonce, encrypted));
        } catch (GeneralSecurityException failure) {
            throw unsupported(failure);
        }
    }

    /** Decrypts the claim of a token whose signature is valid. Empty if it was sealed with another key. */
    static Optional<LdapPassword> open(String sealed, byte[] tokenKey, String login) {
        byte[] bytes = Base64.getUrlDecoder().decode(sealed);
        try {
            ByteBuffer plain = ByteBuffer.wrap(cipher(Cipher.DECRYPT_MODE, tokenKey, login, bytes)
                    .doFinal(bytes, NONCE_BYTES, bytes.length - NONCE_BYTES));
            String name = next(plain);
            return Optional.of(new LdapPassword(name, next(plain)));
        } catch (AEADBadTagException otherKey) {
            return Optional.empty();
        } catch (GeneralSecurityException failure) {
            throw unsupported(failure);
        }
    }

    @Override
    public String toString() {
        return "the LDAP password of " + name;
    }

    /** Each login has its own key. What is hashed for it has spaces, so it is never the signature of a token. */
    private static Cipher cipher(int mode, byte[] tokenKey, String login, byte[] nonceFirst)
            throws GeneralSecurityException {
        Mac derivation = Mac.getInstance("HmacSHA256");
        derivation.init(new SecretKeySpec(tokenKey, derivation.getAlgorithm()));
        byte[] key = derivation.doFinal(("LDAP password of " + login).getBytes(UTF_8));
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonceFirst, 0, NONCE_BYTES));
        return cipher;
    }

    private static String next(ByteBuffer plain) {
        byte[] bytes = new byte[plain.getInt()];
        plain.get(bytes);
        return new String(bytes, UTF_8);
    }

    private static IllegalStateException unsupported(GeneralSecurityException failure) {
        return new IllegalStateException("every JDK has AES-GCM and HMAC with SHA-256", failure);
    }
}
