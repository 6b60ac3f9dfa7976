// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class UnservedClientTest {

    @AutoClose
    private final NacosWireServer server = new NacosWireServer();

    @Test
    void aClientOfLocksOrTheAiRegistryCausesAWarning() {
        Logger logger = (Logger) LoggerFactory.getLogger(SetupStream.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            for (String module : List.of("naming", "ai", "config", "lock")) {
                server.connect().send("ConnectionSetupRequest", "{\"labels\":{\"module\":\"" + module + "\"}}");
            }
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }

        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.contains("does not serve"))
                .satisfiesExactly(
                        line -> assertThat(line).contains("MCP"),
                        line -> assertThat(line).contains("locks"));
        assertThat(server.clients.count()).isEqualTo(4);
    }
}
