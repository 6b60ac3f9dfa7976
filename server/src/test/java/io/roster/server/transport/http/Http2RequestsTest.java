// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.roster.server.transport.netty.Connections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("another test may be initializing the logging library")
class Http2RequestsTest {
    @Test
    void aConnectionWithoutTheHandlerOfGrpcIsLoggedAndClosed() {
        EmbeddedChannel connection = new EmbeddedChannel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger log = (Logger) LoggerFactory.getLogger(Connections.class);
        lines.start();
        log.setLevel(Level.ERROR);
        log.addAppender(lines);

        Http2Requests.addTo(connection, stream -> true);
        connection.runPendingTasks();

        log.detachAppender(lines);
        log.setLevel(null);
        assertThat(connection.isOpen()).isFalse();
        assertThat(lines.list).anyMatch(line -> line.toString().matches("\\[ERROR].*gRPC's HTTP/2 handler.*"));
    }
}
