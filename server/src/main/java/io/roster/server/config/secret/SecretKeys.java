// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import com.google.common.hash.Hashing;
import io.roster.server.config.ConfigKey;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * The keys of sealed values: the first encrypts, all decrypt. A value that cannot be decrypted causes a
 * FAILED_PRECONDITION that quotes no plain text. Immutable.
 */
public final class SecretKeys {

    public static final SecretKeys NONE = new SecretKeys(Map.of());

    static final int ID_LENGTH = 12;
    private static final int KEY_BYTES = 32;
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{43}=?");

    private final Map<String, SecretKey> byId;

    private SecretKeys(Map<String, SecretKey> byId) {
        this.byId = byId;
    }

    /**
     * Parses a key file: one key in base64 per line, and comments after {@code #}.
     *
     * @throws IllegalArgumentException with a message that does not quote the file
     */
    public static SecretKeys parse(String text) {
        Map<String, SecretKey> byId = new LinkedHashMap<>();
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).split("#", 2)[0].strip();
            if (KEY.matcher(line).matches()) {
                byId.put(idOf(line), new SecretKeySpec(Base64.getDecoder().decode(line), "AES"));
            } else if (!line.isEmpty()) {
                throw new IllegalArgumentException("has no valid key in line " + (i + 1));
            }
        }
        if (byId.isEmpty()) {
            throw new IllegalArgumentException("has no key");
        }
        return new SecretKeys(byId);
    }

    /** A line for the key file. */
    public static String newKey() {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return Base64.getEncoder().encodeToString(key);
    }

    /** The ID of such a line. It is derived from the key, so members with the same ID have the same key. */
    public static String idOf(String key) {
        return Hashing.sha256()
                .hashBytes(Base64.getDecoder().decode(key))
                .toString()
                .substring(0, ID_LENGTH);
    }

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    /** In the order of the file. */
    public List<String> ids() {
        return List.copyOf(byId.keySet());
    }

    /** The ID of the key that encrypts; FAILED_PRECONDITION if there is none. */
    public String firstId() {
        if (isEmpty()) {
            throw RegistryException.precondition("the server has no keys for secrets (expected: --secret-keys FILE)");
        }
        return ids().get(0);
    }

    public SealedValue seal(String plain, SecretScope scope) {
        return SealedValue.encrypt(plain, scope, firstId(), key(firstId()));
    }

    /** The same value under the first key. */
    public SealedValue reseal(SealedValue value) {
        String plain = value.decrypt(key(value.keyId()));
        return value.keyId().equals(firstId()) ? value : seal(plain, value.scope());
    }

    /** The plain text of one value that a configuration stores. */
    public String decryptValue(ConfigKey stored, String sealed) {
        SealedValue value = SealedValue.parse(sealed);
        String plain = value.decrypt(key(value.keyId()));
        if (!value.scope().contains(stored)) {
            throw RegistryException.precondition(
                    "a value is sealed for " + value.scope() + " (expected: one sealed for this configuration)");
        }
        return plain;
    }

    /** A content with the plain texts in place of its sealed values. */
    public String decrypt(ConfigKey stored, String type, String content) {
        try {
            return SealedValues.open(content, type, stored.dataId(), value -> decryptValue(stored, value));
        } catch (IllegalArgumentException | RegistryException failure) {
            throw RegistryException.precondition(ErrorText.NOT_DECRYPTABLE.of(stored, failure.getMessage()));
        }
    }

    private SecretKey key(String id) {
        SecretKey key = byId.get(id);
        if (key == null) {
            throw RegistryException.precondition(
                    "the key " + id + " is missing (expected: in the file of --secret-keys)");
        }
        return key;
    }
}
