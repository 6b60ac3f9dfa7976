// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.http;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import com.google.protobuf.util.JsonFormat;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.ExportConfigsResponse;
import io.roster.server.transport.http.Json;
import io.roster.server.transport.http.JsonText;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Writes responses in JSON. Large ones are streamed: {@link JsonFormat} would copy them many times. Thread: any. */
final class JsonResponses {

    /** A multiple of three, so that only the last piece of base64 is padded. */
    private static final int PIECE_BYTES = 3 << 12;

    private static final JsonFormat.Printer PRINTER = JsonFormat.printer().omittingInsignificantWhitespace();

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
        } else if (response.getSerializedSize() > JsonText.SMALL_BYTES) {
            Writer text = writer(json);
            PRINTER.appendTo(response, text);
            text.flush();
        } else {
            json.write(print(response).getBytes(StandardCharsets.UTF_8));
        }
    }

    /**
     * Writes an encoded message. Of a large one, only one element of a list is decoded at a time.
     *
     * @param encoded knows its length, and has the elements of each list in a row
     */
    static void transcode(Descriptor type, InputStream encoded, OutputStream json) throws IOException {
        if (encoded.available() <= JsonText.SMALL_BYTES) {
            write(DynamicMessage.parseFrom(type, encoded), json);
            return;
        }
        CodedInputStream input = CodedInputStream.newInstance(encoded);
        UnknownFieldSet.Builder others = UnknownFieldSet.newBuilder();
        Writer text = writer(json).append('{');
        String separator = "";
        int tag = input.readTag();
        while (tag != 0) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field.isRepeated() && !field.isMapField() && field.getType() == FieldDescriptor.Type.MESSAGE) {
                tag = transcodeList(field, input, text.append(separator));
                separator = ",";
            } else {
                others.mergeFieldFrom(tag, input);
                tag = input.readTag();
            }
        }
        String rest = print(DynamicMessage.parseFrom(type, others.build().toByteString()));
        text.append(rest.equals("{}") ? "" : separator)
                .append(rest.substring(1))
                .flush();
    }

    /** Returns the tag that follows the list. */
    private static int transcodeList(FieldDescriptor field, CodedInputStream input, Writer text) throws IOException {
        String before = '"' + field.getJsonName() + "\":[";
        int tag;
        do {
            text.append(before).append(print(DynamicMessage.parseFrom(field.getMessageType(), input.readByteArray())));
            before = ",";
            tag = input.readTag();
        } while (WireFormat.getTagFieldNumber(tag) == field.getNumber());
        text.append(']');
        return tag;
    }

    private static Writer writer(OutputStream json) {
        return new BufferedWriter(new OutputStreamWriter(json, StandardCharsets.UTF_8));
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
        return PRINTER.print(message);
    }
}
