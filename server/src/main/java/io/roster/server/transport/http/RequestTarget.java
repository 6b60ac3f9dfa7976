// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * What a request is sent to.
 *
 * @param path the decoded path
 * @param query the query string as it was sent, or null
 */
record RequestTarget(String path, @Nullable String query) {

    /** The target of a request whose first line is not readable. */
    static final RequestTarget UNKNOWN = new RequestTarget("", null);

    /**
     * Reads the target of a request line.
     *
     * @param sent a path with or without a scheme and a host before it; one character for each byte
     * @throws HttpError if it is malformed
     */
    static RequestTarget of(String sent) {
        String target = decodeUtf8(sent);
        int scheme = target.startsWith("/") ? -1 : target.indexOf("://");
        int start = scheme < 0 ? 0 : target.indexOf('/', scheme + 3);
        if (start < 0) {
            return new RequestTarget("/", null);
        }
        int end = target.indexOf('?', start);
        String path = end < 0 ? target.substring(start) : target.substring(start, end);
        return new RequestTarget(decodePercent(path), end < 0 ? null : target.substring(end + 1));
    }

    private static String decodePercent(String path) {
        if (path.indexOf('%') < 0) {
            return path;
        }
        try {
            return new QueryStringDecoder(path).path();
        } catch (IllegalArgumentException malformed) {
            throw HttpError.of(400, "a % in the path is not followed by two hex digits");
        }
    }

    private static String decodeUtf8(String sent) {
        if (sent.chars().allMatch(each -> each < 0x80)) {
            return sent;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(sent.getBytes(StandardCharsets.ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException malformed) {
            throw HttpError.of(400, "the path or the query is not encoded in UTF-8");
        }
    }
}
