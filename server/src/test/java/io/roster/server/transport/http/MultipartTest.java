// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MultipartTest {

    @Test
    void partsArriveWholeWhereverASliceEnds() {
        String second = "b\r\n--\n\r".repeat(10_000);
        for (int length = (64 << 10) - 230; length < 64 << 10; length++) {
            String first = "a".repeat(length);
            String body =
                    file("first", first) + "--limit\r\nContent-Disposition: form-data; name=\"policy\"\r\n\r\nSKIP\r\n"
                            + file("second", second) + "--limit--\r\n";

            Multipart form = Multipart.of("multipart/form-data; boundary=limit", bytes(body));

            assertThat(form.files().get("first")).as("after %d bytes", length).isEqualTo(bytes(first));
            assertThat(form.fields().get(0).getValue())
                    .as("after %d bytes", length)
                    .isEqualTo(bytes("SKIP"));
            assertThat(form.files().get("second")).as("after %d bytes", length).isEqualTo(bytes(second));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"multipart/form-data; ", "multipart/form-data; boundary"})
    void aTypeWithoutABoundaryIsRejected(String type) {
        assertThatExceptionOfType(HttpError.class)
                .isThrownBy(() -> Multipart.of(type, bytes(file("a", "1"))))
                .withMessageContaining("no boundary");
    }

    private static String file(String name, String content) {
        return "--limit\r\nContent-Disposition: form-data; name=\"" + name + "\"; filename=\"a\"\r\n\r\n" + content
                + "\r\n";
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
