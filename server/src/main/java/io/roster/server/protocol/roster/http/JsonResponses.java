// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.http;

import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.ExportConfigsResponse;
import io.roster.server.transport.http.Json;
import io.roster.server.transport.http.JsonText;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Writes responses in JSON. Contents and archives are streamed: {@link JsonFormat} would copy them many times. Thread: any. */
final class JsonResponses {

    /** A multiple of three, so that only the last piece of base64 is padded. */
    private static final int PIECE_BYTES = 3 << 12;

    private JsonResponses() {}

    /** Whether a response carries a content or an archive. */
    static boolean hasContent(Object response) {
        return response instanceof Configuration || response instanceof ExportConfigsResponse;
    }

    static void write(Message response, OutputStream json) throws IOException {
        if (response instanceof Configuration config && config.getContentBytes().size() > JsonText.SMALL_BYTES) {
            writeUntilValue(config.toBuilder().clearContent(), "content", json);
            Json.write(new JsonText(config.getContentBytes()), json);
            json.write('}');
        } else if (response instanceof ExportConfigsResponse export
                && export.getArchive().size() > JsonText.SMALL_BYTES) {
            writeUntilValue(export.toBuilder().clearArchive(), "archive", json);
            writeBase64(export.getArchive().newInput(), json);
            json.write('}');
        } else {
            json.write(print(response).getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Writes the other fields, of which there is at least one, and the name of the last field. */
    private static void writeUntilValue(MessageOrBuilder others, String name, OutputStream json) throws IOException {
        String object = print(others);
        json.write((object.substring(0, object.length() - 1) + ",\"" + name + "\":").getBytes(StandardCharsets.UTF_8));
    }

    private static void writeBase64(InputStream bytes, OutputStream json) throws IOException {
        json.write('"');
        while (bytes.available() > 0) {
            json.write(Base64.getEncoder().encode(bytes.readNBytes(PIECE_BYTES)));
        }
        json.write('"');
    }

    private static String print(MessageOrBuilder message) throws IOException {
        return JsonFormat.printer().omittingInsignificantWhitespace().print(message);
    }
}
