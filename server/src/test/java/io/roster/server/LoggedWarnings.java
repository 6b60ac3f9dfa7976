// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/** The warnings and errors that name a file in one directory. Thread: any. */
final class LoggedWarnings extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.roster.server");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Path directory;

    LoggedWarnings(Path directory) {
        this.directory = directory;
        start();
        logger.setAdditive(false);
        logger.setLevel(Level.WARN);
        logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getFormattedMessage().contains(directory.toString())) {
            lines.add(event.getFormattedMessage());
        }
    }

    String about(Path file) {
        return lines.stream().filter(line -> line.contains(file.toString())).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        logger.detachAppender(this);
    }
}
