// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.core.spi.FilterReply;
import org.junit.jupiter.api.Test;
import org.slf4j.MarkerFactory;

/** The limits for log lines, with a clock that the test sets. */
class FloodFilterTest {

    private long nowMs = 1_000_000;
    private final FloodFilter filter = new FloodFilter(() -> nowMs);
    private final Logger logger = new LoggerContext().getLogger("io.roster.server.Test");

    private int logged(int count, Level level, String format, String network) {
        int logged = 0;
        for (int i = 0; i < count; i++) {
            FilterReply reply =
                    filter.decide(MarkerFactory.getDetachedMarker(network), logger, level, format, null, null);
            logged += reply == FilterReply.DENY ? 0 : 1;
        }
        return logged;
    }

    @Test
    void aKindHasABurstAndThenOneLinePerSecond() {
        assertThat(logged(1_000, Level.WARN, "a {}", "")).isEqualTo(FloodFilter.WARNINGS);
        assertThat(logged(1_000, Level.WARN, "b {}", "")).as("another kind").isEqualTo(FloodFilter.WARNINGS);
        assertThat(logged(1_000, Level.INFO, "c {}", "")).isEqualTo(FloodFilter.EVENTS);
        assertThat(logged(1_000, Level.DEBUG, "d {}", "")).isEqualTo(1_000);
        nowMs += 3_000;
        assertThat(logged(1_000, Level.WARN, "a {}", "")).isEqualTo(3);
    }

    @Test
    void aFloodOfOneNetworkDoesNotHideTheLinesOfOthers() {
        logged(1_000, Level.WARN, "REFUSED {}", "10.0.0.1");
        assertThat(logged(1, Level.WARN, "REFUSED {}", "10.0.0.2")).isEqualTo(1);
        assertThat(filter.report()).containsExactly("990 more lines suppressed: Test - REFUSED {} (from 10.0.0.1)");
        assertThat(filter.report()).isEmpty();
    }

    @Test
    void furtherNetworksShareOneLimitOfEachKind() {
        int logged = 0;
        for (int i = 0; i < 10_000; i++) {
            logged += logged(1, Level.WARN, "REFUSED {}", "network " + i);
        }
        assertThat(logged).isEqualTo(1_000 + FloodFilter.WARNINGS);
        assertThat(logged(1, Level.WARN, "another {}", "a network")).isEqualTo(1);
        assertThat(filter.report()).containsExactly((10_000 - logged) + " more lines suppressed: Test - REFUSED {}");
        nowMs += 10_000;
        filter.report();
        assertThat(logged(1, Level.WARN, "REFUSED {}", "another network")).isEqualTo(1);
    }

    @Test
    void theNumberOfKindsIsLimited() {
        int logged = 0;
        for (int i = 0; i < 10_000; i++) {
            logged += logged(1, Level.WARN, "kind " + i, "");
        }
        assertThat(logged).isEqualTo(1_200 + FloodFilter.WARNINGS);
        assertThat(filter.report()).containsExactly((10_000 - logged) + " more lines suppressed: other loggers");
    }
}
