// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The key that signs login tokens. The first start generates it at random; only its owner can read the file. */
public final class TokenKey {

    private static final Logger log = LoggerFactory.getLogger(TokenKey.class);

    private static final String FILE = "token.key";
    private static final int BYTES = 32;
    private static final int MAX_FILE_BYTES = 1_024;
    private static final String EXPECTED =
            "256 bits in base64; if the file is deleted, a new key is generated" + " and old tokens become invalid";

    private TokenKey() {}

    /** Reads the key in a data directory; null if there is none. */
    public static byte @Nullable [] readIfPresent(Path directory) throws UnusableFileException {
        return Files.exists(directory.resolve(FILE)) ? readOrCreate(directory) : null;
    }

    /** Reads the key in a data directory. Creates the directory and the key if they do not exist. */
    static byte[] readOrCreate(Path directory) throws UnusableFileException {
        Path file = directory.resolve(FILE);
        try {
            return read(file);
        } catch (NoSuchFileException none) {
            // The first start.
        } catch (IOException failure) {
            throw unreadable(file, failure);
        }
        try {
            create(directory, file);
            return read(file);
        } catch (IOException failure) {
            throw unreadable(file, failure);
        }
    }

    private static UnusableFileException unreadable(Path file, IOException failure) {
        return failure instanceof UnusableFileException unusable
                ? unusable
                : UnusableFileException.unreadable(
                        "data-dir", file, failure, "a directory that the server can write to");
    }

    private static byte[] read(Path file) throws IOException {
        byte[] key = {};
        if (Files.size(file) <= MAX_FILE_BYTES) {
            try {
                key = Base64.getDecoder()
                        .decode(Files.readString(file, StandardCharsets.US_ASCII)
                                .strip());
            } catch (IllegalArgumentException notBase64) {
                // Refused below, like a key with a wrong length.
            }
        }
        if (key.length != BYTES) {
            throw new UnusableFileException("data-dir", file, "contains no key", EXPECTED);
        }
        if (!PrivateFiles.isPrivate(file)) {
            log.error("{} was readable by other users: with this key they can create tokens", file);
        }
        return key;
    }

    /** Creates the file atomically: an interrupted start must not leave an incomplete key. */
    private static void create(Path directory, Path file) throws IOException {
        byte[] key = new byte[BYTES];
        new SecureRandom().nextBytes(key);
        PrivateFiles.createDirectories(directory);
        Path incomplete = Files.createTempFile(directory, FILE, ".new", PrivateFiles.attributes());
        try {
            String text = Base64.getEncoder().encodeToString(key) + '\n';
            PrivateFiles.write(incomplete, text.getBytes(StandardCharsets.US_ASCII), StandardOpenOption.SYNC);
            Files.move(incomplete, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileAlreadyExistsException another) {
            log.debug("another server has just created {}", file);
        } finally {
            Files.deleteIfExists(incomplete);
        }
        log.info("created the key for login tokens in {}", file);
    }
}
