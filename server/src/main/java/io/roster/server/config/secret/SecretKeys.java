// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.io.CountingOutputStream;
import com.google.protobuf.ByteString;
import io.roster.server.budget.Work;
import io.roster.server.config.ConfigKey;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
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

    /** Also the invisible ones, which a key gains when it is copied from a web page or a chat. */
    private static final Pattern SPACES = Pattern.compile("[\\p{javaWhitespace}\\h\\u200B\\uFEFF]");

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
            String line = SPACES.matcher(lines.get(i).split("#", 2)[0]).replaceAll("");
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
            throw RegistryException.precondition(
                    "the server has no keys for secrets. Start it with --secret-keys FILE");
        }
        return ids().get(0);
    }

    public SealedValue seal(String plain, SecretScope scope) {
        return SealedValue.encrypt(plain, scope, null, firstId(), key(firstId()));
    }

    /** The same value under the first key. */
    public SealedValue reseal(SealedValue value) {
        String plain = value.decrypt(key(value.keyId()));
        return value.keyId().equals(firstId())
                ? value
                : SealedValue.encrypt(plain, value.scope(), value.origin(), firstId(), key(firstId()));
    }

    /** The plain text of one value that a configuration stores. */
    public String decryptValue(ConfigKey stored, String sealed) {
        return decryptValue(stored, SealedValue.parse(sealed));
    }

    private String decryptValue(ConfigKey stored, SealedValue value) {
        String plain = value.decrypt(key(value.keyId()));
        if (!value.scope().contains(stored)) {
            throw RegistryException.precondition("a value is sealed for " + value.scope()
                    + " only. Seal it again for this configuration with roster secret seal");
        }
        return plain;
    }

    /** What a content needs for its delivery, and how long it is then. */
    public record Delivered(long bytes, Set<String> keyIds) {}

    /** A stored content with the plain texts in place of its sealed values. */
    public byte[] decrypt(ConfigKey stored, String type, byte[] content) {
        try {
            return Work.runOnStored(() -> {
                ByteString.Output plain = ByteString.newOutput();
                decrypt(stored, type, content, plain, keyId -> {});
                // The last piece is copied, and then all pieces.
                Work.checkRoomFor(2L * plain.size());
                return plain.toByteString().toByteArray();
            });
        } catch (RegistryException failure) {
            throw failure.code() == RegistryException.Code.RESOURCE_EXHAUSTED
                    ? undecryptable(stored, failure)
                    : failure;
        }
    }

    /** Decrypts a content, and only counts the result. */
    public Delivered measure(ConfigKey stored, String type, byte[] content) {
        CountingOutputStream plain = new CountingOutputStream(OutputStream.nullOutputStream());
        Set<String> keyIds = new TreeSet<>();
        Work.execute(() -> decrypt(stored, type, content, plain, keyIds::add));
        return new Delivered(plain.getCount(), keyIds);
    }

    private void decrypt(ConfigKey stored, String type, byte[] content, OutputStream out, Consumer<String> keyIds) {
        UnaryOperator<String> decrypt = text -> {
            SealedValue value = SealedValue.parse(text);
            keyIds.accept(value.keyId());
            return decryptValue(stored, value);
        };
        try {
            SealedValues.write(
                    Work.decode(content), type, stored.dataId(), decrypt, new OutputStreamWriter(out, UTF_8));
        } catch (IllegalArgumentException | RegistryException failure) {
            throw undecryptable(stored, failure);
        }
    }

    private static RegistryException undecryptable(ConfigKey stored, RuntimeException cause) {
        return RegistryException.precondition(ErrorText.NOT_DECRYPTABLE.of(stored, cause.getMessage()));
    }

    private SecretKey key(String id) {
        SecretKey key = byId.get(id);
        if (key == null) {
            throw RegistryException.precondition(
                    "the key " + id + " is missing. Add it to the server's --secret-keys file");
        }
        return key;
    }
}
