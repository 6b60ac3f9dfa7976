// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.InstanceState;
import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.Test;

class StateTextTest {

    private final StateText text = new StateText(ZonedDateTime.parse("2026-03-02T09:00+08:00"));

    @Test
    void aTimeIsInTheZoneOfTheReaderAndHasADateUnlessItIsTodayThere() {
        assertThat(unhealthySince("2026-03-01T16:10:00Z")).isEqualTo("Unhealthy since 00:10: GET /health returned 503");
        assertThat(unhealthySince("2026-03-01T15:59:00Z")).startsWith("Unhealthy since 2026-03-01 23:59: GET");
    }

    @Test
    void anUnknownTimeIsLeftOut() {
        assertThat(unhealthySince("1970-01-01T00:00:00Z")).isEqualTo("Unhealthy: GET /health returned 503");
    }

    @Test
    void timesInDetailsAreConvertedButInvalidOnesAreKept() {
        assertThat(text.withLocalTimes("at 2026-03-02T00:10:05.120Z, 2026-99-02T00:10:05Z"))
                .isEqualTo("at 08:10:05, 2026-99-02T00:10:05Z");
    }

    private String unhealthySince(String time) {
        return text.of(InstanceState.newBuilder()
                .setKind(InstanceState.Kind.KIND_UNHEALTHY)
                .setSinceMs(Instant.parse(time).toEpochMilli())
                .setCause("GET /health returned 503")
                .build());
    }
}
