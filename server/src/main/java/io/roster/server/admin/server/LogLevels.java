// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.roster.server.outcome.RegistryException;
import java.util.Locale;
import java.util.Set;
import org.slf4j.LoggerFactory;

/** Changes the levels of Logback's loggers. Thread: any. */
public final class LogLevels {

    private static final Set<String> LEVELS = Set.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "OFF");

    /** Logback creates and keeps a logger for each part of a name. */
    private static final int MAX_NAME = 512;

    private LogLevels() {}

    /**
     * Sets the level of a logger.
     *
     * @return the level before
     * @throws RegistryException INVALID_ARGUMENT if there is no such level, FAILED_PRECONDITION if the program that
     *     embeds this server does not log with Logback
     */
    public static String set(String logger, String level) {
        if (logger.isEmpty() || logger.length() > MAX_NAME) {
            throw RegistryException.invalid("logger", logger, "a package, a class or ROOT");
        }
        if (!LEVELS.contains(level.toUpperCase(Locale.ROOT))) {
            throw RegistryException.invalid("level", level, "TRACE, DEBUG, INFO, WARN, ERROR or OFF");
        }
        if (!(LoggerFactory.getLogger(logger) instanceof Logger known)) {
            throw RegistryException.precondition("the application that embeds this server does not log with Logback");
        }
        String previous = known.getEffectiveLevel().toString();
        known.setLevel(Level.valueOf(level));
        return previous;
    }
}
