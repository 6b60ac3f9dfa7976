// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;

/** The log levels around one refresh. Spring Cloud sets levels, but never takes one back. Not thread-safe. */
final class LogLevels {

    private final ConfigurableApplicationContext context;
    private final LoggingSystem system = LoggingSystem.get(LoggingSystem.class.getClassLoader());
    private final Set<String> formerLoggers;
    private final Map<String, @Nullable LogLevel> saved = new HashMap<>();

    /** Before the environment changes. */
    LogLevels(ConfigurableApplicationContext context) {
        this.context = context;
        formerLoggers = loggers();
    }

    /** After the environment has changed, and before the levels do. */
    void save() {
        for (String name : loggers()) {
            LoggerConfiguration logger = system.getLoggerConfiguration(name);
            saved.put(name, logger == null ? null : logger.getConfiguredLevel());
        }
    }

    void restore() {
        saved.forEach(system::setLogLevel);
    }

    /** Loggers that the environment no longer names inherit their level. */
    void resetRemoved() {
        for (String name : formerLoggers) {
            if (!saved.containsKey(name)) {
                system.setLogLevel(name, name.equals(LoggingSystem.ROOT_LOGGER_NAME) ? LogLevel.INFO : null);
            }
        }
    }

    /** Whether a key names a logger that has another level than {@link #resetRemoved} would give it. */
    static boolean isSet(String key) {
        String prefix = "logging.level.";
        if (!key.startsWith(prefix)) {
            return false;
        }
        String name = key.substring(prefix.length());
        boolean isRoot = name.equalsIgnoreCase("root");
        LoggerConfiguration logger = LoggingSystem.get(LoggingSystem.class.getClassLoader())
                .getLoggerConfiguration(isRoot ? LoggingSystem.ROOT_LOGGER_NAME : name);
        return logger != null && logger.getConfiguredLevel() != (isRoot ? LogLevel.INFO : null);
    }

    private Set<String> loggers() {
        return Binder.get(context.getEnvironment())
                .bind("logging.level", Bindable.mapOf(String.class, String.class))
                .orElse(Map.of())
                .keySet()
                .stream()
                .map(name -> name.equalsIgnoreCase("root") ? LoggingSystem.ROOT_LOGGER_NAME : name)
                .collect(Collectors.toSet());
    }
}
