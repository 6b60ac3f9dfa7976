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
final class LoggedWarnings implements AutoCloseable {

    private static final List<LoggedWarnings> OPEN = new CopyOnWriteArrayList<>();

    /** One for all tests: Logback can miss an appender that is added while another thread logs. */
    private static final AppenderBase<ILoggingEvent> APPENDER = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            OPEN.forEach(each -> each.add(event.getFormattedMessage()));
        }
    };

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Path directory;

    LoggedWarnings(Path directory) {
        this.directory = directory;
        attach();
        OPEN.add(this);
    }

    /** A test of the logging itself may have reset it. */
    private static synchronized void attach() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.roster.server");
        if (!logger.isAttached(APPENDER)) {
            APPENDER.start();
            logger.setAdditive(false);
            logger.addAppender(APPENDER);
            logger.setLevel(Level.WARN);
        }
    }

    private void add(String line) {
        if (line.contains(directory.toString())) {
            lines.add(line);
        }
    }

    String about(Path file) {
        return lines.stream().filter(line -> line.contains(file.toString())).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        OPEN.remove(this);
    }
}
