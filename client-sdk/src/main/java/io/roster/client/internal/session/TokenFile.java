// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file whose token another process renews, such as a Kubernetes service account token. This object's lock guards its
 * fields. Any thread that may wait for the disk.
 */
public final class TokenFile implements ClientIdentity {
    private static final Logger log = LoggerFactory.getLogger(TokenFile.class);

    /** No server accepts a larger header. */
    private static final int MAX_BYTES = 64 << 10;

    private static final Pattern TOKEN = Pattern.compile("[\\s\\h\\uFEFF]*+([!-~]++)[\\s\\h]*+");
    private static final Pattern OWNER_CLAIM = Pattern.compile("\"(?:iss|sub)\"\\s*:\\s*\"[^\"]*\"");

    private final Path path;
    private String token;
    private boolean isFailing;

    /**
     * Reads the file for the first time.
     *
     * @throws IOException if it has no token; the message does not quote the content
     */
    public TokenFile(Path path) throws IOException {
        this.path = path;
        token = read(path);
    }

    /** Whom the token identifies. For a JWT, it stays the same when the token is renewed. */
    public synchronized String owner() {
        String[] parts = token.split("\\.", -1);
        try {
            byte[] claims = Base64.getUrlDecoder().decode(parts.length == 3 ? parts[1] : "");
            String owner = OWNER_CLAIM
                    .matcher(new String(claims, StandardCharsets.UTF_8))
                    .results()
                    .map(MatchResult::group)
                    .sorted()
                    .collect(Collectors.joining());
            return owner.isEmpty() ? token : owner;
        } catch (IllegalArgumentException notAJwt) {
            return token;
        }
    }

    /** Reads the token again. The previous one stays in use while the file has none, as during a rewrite. */
    synchronized String current() {
        try {
            token = read(path);
            isFailing = false;
        } catch (IOException unusable) {
            if (!isFailing) {
                log.warn("keeping the previous token: {}", unusable.getMessage());
            }
            isFailing = true;
        }
        return token;
    }

    private static String read(Path path) throws IOException {
        if (!Files.isRegularFile(path)) {
            throw new IOException(path + " is missing or not a regular file");
        }
        byte[] bytes;
        try (InputStream in = Files.newInputStream(path)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (AccessDeniedException denied) {
            throw new IOException(path + " cannot be read: permission denied", denied);
        }
        String text;
        try {
            text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException malformed) {
            throw new IOException(path + " is not UTF-8 text", malformed);
        }
        Matcher content = TOKEN.matcher(text);
        if (bytes.length > MAX_BYTES || !content.matches()) {
            throw new IOException(path + (bytes.length == 0 ? " is empty" : " contains something other than a token"));
        }
        return content.group(1);
    }

    @Override
    public String toString() {
        return "the token in " + path;
    }
}
