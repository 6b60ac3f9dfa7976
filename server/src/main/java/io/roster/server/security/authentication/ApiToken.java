// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Pattern;

/**
 * A token for programs that does not expire. The server stores only its SHA-256 digest. The token is random and long,
 * so it needs no salt and no slow hash.
 *
 * @param secret the token that the program sends
 */
public record ApiToken(String secret) {

    /**
     * Distinguishes API tokens from login tokens, and lets secret scanners find tokens that were published by mistake.
     */
    public static final String PREFIX = "roster_";

    private static final int BYTES = 32;
    private static final Pattern FORM = Pattern.compile(PREFIX + "[\\w-]{43}");

    /** Generates a new token. */
    public static ApiToken random() {
        byte[] bytes = new byte[BYTES];
        new SecureRandom().nextBytes(bytes);
        return new ApiToken(PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes));
    }

    /** Whether a string has the form of a generated token. */
    static boolean hasForm(String text) {
        return FORM.matcher(text).matches();
    }

    /** The SHA-256 digest in lower-case hex, for the users file. */
    public String sha256() {
        return sha256Of(secret);
    }

    @Override
    public String toString() {
        return "a token";
    }

    /** The SHA-256 digest of a text, in hex digits. */
    public static String sha256Of(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }
}
