// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The log lines about a full disk, with a clock that the test sets. */
class WriteFailureLogTest {

    private final Logger logger = (Logger) LoggerFactory.getLogger(WriteFailureLog.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private long nowMs = 1_000_000;
    private final WriteFailureLog failures = new WriteFailureLog(Path.of("registry.snapshot"), () -> nowMs);

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.INFO);
        logger.setAdditive(false);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(lines);
        logger.setLevel(null);
        logger.setAdditive(true);
    }

    @Test
    void aLongFailureIsLoggedOncePerHourAndAtItsEnd() {
        failures.succeeded();
        for (int i = 0; i < 720; i++) {
            failures.failed(new IOException("No space left on device"));
            nowMs += 10_000;
        }
        failures.succeeded();
        failures.succeeded();
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "cannot write the state to registry.snapshot; trying again",
                        "the state could not be written to registry.snapshot for 60 min; trying again",
                        "the state is written to registry.snapshot again, after 120 min");
    }
}
