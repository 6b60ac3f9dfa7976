// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.files;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/**
 * Turns the bytes of a file into text. The content of a configuration does not pass through here, because its byte order
 * mark belongs to it. Stateless; thread: any.
 */
public final class TextBytes {

    private TextBytes() {}

    /**
     * Decodes UTF-8, or the encoding that a byte order mark names. The result is without that mark.
     *
     * @throws IOException if the bytes are invalid in that encoding, or are no text
     */
    public static String decode(byte[] bytes) throws IOException {
        try (Reader reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
            StringWriter text = new StringWriter(bytes.length);
            reader.transferTo(text);
            // UTF-16 without a byte order mark is valid UTF-8 with zeros.
            if (text.getBuffer().indexOf("\0") >= 0) {
                throw new CharacterCodingException();
            }
            return text.toString();
        }
    }
}
