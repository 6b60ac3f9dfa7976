// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.files.PrivateFiles;
import io.roster.server.security.files.SettingFiles;
import io.roster.server.security.files.UnusableFileException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the key that signs login tokens is. If operators give none, the first start generates one in the data directory.
 *
 * @param given the file of the setting {@code token-key}, or null
 * @param directory the data directory
 */
public record TokenKey(@Nullable Path given, Path directory) {
    private static final Logger log = LoggerFactory.getLogger(TokenKey.class);
    private static final String FILE = "token.key";
    private static final int BYTES = 32;
    private static final int MAX_FILE_BYTES = 1_024;
    static final String FORMAT = "at least 256 bits in base64, as printed by openssl rand -base64 32";
    private static final String EXPECTED =
            "256 bits in base64; if the file is deleted, a new key is generated and old tokens become invalid";

    /** Reads the key; null if there is none. */
    public byte @Nullable [] readIfPresent() throws UnusableFileException {
        return given != null || Files.exists(directory.resolve(FILE)) ? readOrCreate(null) : null;
    }

    /**
     * Reads the key: that of the setting, of the users file or of the data directory, in this order. Creates the last one if
     * there is none.
     */
    public byte[] readOrCreate(byte @Nullable [] ofUsersFile) throws UnusableFileException {
        if (given != null) {
            return read("token-key", given, FORMAT);
        } else if (ofUsersFile != null) {
            return ofUsersFile;
        }
        Path file = directory.resolve(FILE);
        try {
            if (!Files.exists(file)) {
                create(file);
            } else if (!PrivateFiles.isPrivate(file)) {
                log.error(
                        "{} was readable by other users of this machine. Anyone who has copied this key can"
                                + " create login tokens, so consider replacing it",
                        file);
            }
        } catch (IOException failure) {
            throw UnusableFileException.unreadable(
                    "data-dir", file, failure, "a directory that the server can write to");
        }
        return read("data-dir", file, EXPECTED);
    }

    private static byte[] read(String setting, Path file, String expected) throws UnusableFileException {
        byte[] key = parse(SettingFiles.text(setting, file, MAX_FILE_BYTES, expected));
        if (key == null) {
            throw new UnusableFileException(setting, file, "contains no key", expected);
        }
        return key;
    }

    /** The key in a text; null if it is none. White space does not count, even if it is invisible. */
    static byte @Nullable [] parse(String text) {
        try {
            byte[] key = Base64.getDecoder().decode(text.replaceAll("[\\s\\h\\u200B\\uFEFF]", ""));
            return key.length < BYTES ? null : key;
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
    }

    /** An interrupted start must not leave an incomplete key, and two starts at once must get the same one. */
    private void create(Path file) throws IOException {
        byte[] key = new byte[BYTES];
        new SecureRandom().nextBytes(key);
        PrivateFiles.createDirectories(directory);
        Path incomplete = Files.createTempFile(directory, FILE, ".new", PrivateFiles.attributes());
        try {
            String text = Base64.getEncoder().encodeToString(key) + '\n';
            PrivateFiles.write(incomplete, text.getBytes(StandardCharsets.US_ASCII), StandardOpenOption.SYNC);
            PrivateFiles.publish(incomplete, file);
            log.info("created the key for login tokens in {}", file);
        } catch (FileAlreadyExistsException another) {
            log.debug("another server has just created {}", file);
        } finally {
            Files.deleteIfExists(incomplete);
        }
    }
}
