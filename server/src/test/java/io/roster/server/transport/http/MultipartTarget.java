// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.roster.server.fuzz.FuzzTarget;
import java.util.List;

/** Any body is read or rejected with status 400, and any bytes survive as a file. */
public final class MultipartTarget implements FuzzTarget {

    private static final String TYPE = "multipart/form-data; boundary=edge";
    private static final String PART = "--edge\r\nContent-Disposition: form-data; name=";
    private static final String FILE = PART + "\"file\"; filename=\"a.zip\"\r\nContent-Type: application/zip\r\n\r\n";
    private static final String END = "\r\n--edge--\r\n";

    @Override
    public List<byte[]> seeds() {
        return FuzzTarget.utf8(
                PART + "\"policy\"\r\n\r\nOVERWRITE\r\n" + FILE + "PK\r\n--" + END,
                PART
                        + "a\r\nContent-Type: text/plain; charset=GBK\r\nContent-Length: 1\r\nContent-Transfer-Encoding: 8bit\r\n\r\n1"
                        + END,
                "; ",
                "; boundary",
                PART + "file; filename*=UTF-8''%41\r\n\r\n1" + END,
                PART + "files\r\nContent-Type: multipart/mixed; boundary=inner\r\n\r\n--inner\r\n"
                        + "Content-Disposition: attachment; filename=\"a\"\r\n\r\n1\r\n--inner--" + END);
    }

    @Override
    public List<String> packages() {
        return List.of(getClass().getPackageName(), "io.grpc.netty.shaded.io.netty.handler.codec.http.multipart");
    }

    @Override
    public void check(byte[] input) {
        rejectsOrReads(TYPE, input);
        // Netty has checked the characters of a header.
        String parameters = new String(input, ISO_8859_1).replaceAll("[^ -~]", "");
        rejectsOrReads("multipart/form-data" + parameters, (FILE + END).getBytes(UTF_8));
        if (!new String(input, ISO_8859_1).contains("--edge")) {
            byte[] body = Bytes.concat(FILE.getBytes(UTF_8), input, END.getBytes(UTF_8));
            assertThat(Multipart.of(TYPE, body).files().get("file")).isEqualTo(input);
        }
    }

    private static void rejectsOrReads(String type, byte[] body) {
        try {
            Multipart form = Multipart.of(type, body);
            assertThat(form.fields())
                    .allSatisfy(field -> assertThat(field.getValue()).hasSizeLessThan(body.length));
        } catch (HttpError rejection) {
            assertThat(rejection.status()).isEqualTo(400);
        }
    }
}
