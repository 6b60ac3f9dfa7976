// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditLinesTest {

    private final AuditLines.Encoder lines = new AuditLines.Encoder();

    @ParameterizedTest
    @ValueSource(strings = {"", "orders", "a\"b\\c", "a\nb\u0001\u007f", "é订单😀", "\ud83d"})
    void theCountedLengthIsThatOfTheLine(String text) {
        for (AuditKind kind : AuditKind.values()) {
            AuditEvent.Position position = new AuditEvent.Position(1_800_000_000_123L, -4_711);
            AuditEvent event = new AuditEvent(position, kind, text, text, text, text, text, text);

            assertThat(event.lineBytes()).isEqualTo(lines.encode(event).length);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "orders", "a\"b\\c", "a\nb\u0001\u007f", "é订单😀"})
    void aLineIsJsonWithTheValuesOfItsEvent(String text) {
        for (long atMs : new long[] {1_800_000_000_123L, 1_800_000_000_123L, 1_800_000_000_124L}) {
            AuditEvent event = new AuditEvent(
                    new AuditEvent.Position(atMs, -4_711),
                    AuditKind.ACCESS,
                    text + 1,
                    text + 2,
                    text + 3,
                    text + 4,
                    text + 5,
                    text + 6);

            String line = new String(lines.encode(event), StandardCharsets.UTF_8);

            assertThat(line.lines()).hasSize(1);
            assertThat(AuditLines.time(line)).isEqualTo(atMs);
            assertThat(AuditLines.decode(AuditLines.kind(line, AuditKind.CHANGE), atMs, line))
                    .isEqualTo(event);
        }
    }
}
