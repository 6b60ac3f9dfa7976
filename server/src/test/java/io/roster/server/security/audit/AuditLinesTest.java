// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditLinesTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "orders", "a\"b\\c", "a\nb\u0001\u007f", "é订单😀", "\ud83d"})
    void theCountedLengthIsThatOfTheLine(String text) {
        for (AuditKind kind : AuditKind.values()) {
            AuditEvent.Position position = new AuditEvent.Position(1_800_000_000_123L, -4_711);
            AuditEvent event = new AuditEvent(position, kind, text, text, text, text, text, text);

            assertThat(event.lineBytes()).isEqualTo(AuditLines.encode(event).length);
        }
    }
}
