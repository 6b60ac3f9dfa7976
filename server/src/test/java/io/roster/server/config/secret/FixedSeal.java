// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.server.config.ConfigKey;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** Seals values without chance, as RFC 7516 describes it, so that a run of the fuzzer can be repeated. */
final class FixedSeal {

    private static final byte[] KEY = new byte[32];
    private static final String KEY_LINE = Base64.getEncoder().encodeToString(KEY);
    private static final int TAG_BYTES = 16;

    static final SecretKeys KEYS = SecretKeys.parse(KEY_LINE);
    static final ConfigKey CONFIG = new ConfigKey("public", "DEFAULT_GROUP", "db");
    static final String HEADER = """
            {"alg":"dir","enc":"A256GCM","kid":"%s","ns":"public","prefix":""}""".formatted(SecretKeys.idOf(KEY_LINE));

    private FixedSeal() {}

    static String of(byte[] header, String plain) throws GeneralSecurityException {
        byte[] nonce = new byte[12];
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(KEY, "AES"), new GCMParameterSpec(8 * TAG_BYTES, nonce));
        cipher.updateAAD(base64(header).getBytes(UTF_8));
        byte[] sealed = cipher.doFinal(plain.getBytes(UTF_8));
        int tag = sealed.length - TAG_BYTES;
        return SealedValues.PREFIX
                + String.join(
                        ".",
                        base64(header),
                        "",
                        base64(nonce),
                        base64(Arrays.copyOf(sealed, tag)),
                        base64(Arrays.copyOfRange(sealed, tag, sealed.length)));
    }

    static String of(String plain) throws GeneralSecurityException {
        return of(HEADER.getBytes(UTF_8), plain);
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
