// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.environment;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Gives the loggers the levels of a new start. Spring Cloud sets levels, but never takes one back, and knows no groups.
 * One thread at a time.
 */
public final class LogLevels {
    public static final String PREFIX = "logging.level";

    private final ConfigurableApplicationContext context;

    /** For each logger that the environment names, the level that it has otherwise; null if it inherits one. */
    private final Map<String, @Nullable LogLevel> defaults = new HashMap<>();

    /** The members of the groups that the environment had at the start. */
    private final Map<String, String[]> ownGroups;

    /** Before the first refresh. */
    public LogLevels(ConfigurableApplicationContext context, Map<String, LogLevel> initial) {
        this.context = context;
        ownGroups = Binder.get(context.getEnvironment())
                .bind("logging.group", Bindable.mapOf(String.class, String[].class))
                .orElse(Map.of());
        wanted().keySet().forEach(name -> defaults.put(name, initial.get(name)));
    }

    /** The loggers that have a level of their own. */
    public static Map<String, LogLevel> configured() {
        Map<String, LogLevel> levels = new HashMap<>();
        for (LoggerConfiguration logger : system().getLoggerConfigurations()) {
            try {
                Optional.ofNullable(logger.getConfiguredLevel())
                        .ifPresent(level -> levels.put(logger.getName(), level));
            } catch (IllegalStateException customLevel) {
                // Spring cannot set a custom level of Log4j, so this logger falls back to its parent's.
            }
        }
        return levels;
    }

    /** After the environment has changed, and before Spring Cloud sets its levels. */
    public void saveDefaults() {
        Map<String, LogLevel> present = configured();
        wanted().keySet().stream()
                .filter(name -> !defaults.containsKey(name))
                .forEach(name -> defaults.put(name, present.get(name)));
    }

    public void apply() {
        LoggingSystem system = system();
        Map<String, LogLevel> wanted = wanted();
        defaults.forEach((name, otherwise) -> system.setLogLevel(name, wanted.getOrDefault(name, otherwise)));
        defaults.keySet().retainAll(wanted.keySet());
    }

    private Map<String, LogLevel> wanted() {
        Map<String, LogLevel> levels = new HashMap<>();
        Binder.get(context.getEnvironment())
                .bind(PREFIX, Bindable.mapOf(String.class, LogLevel.class))
                .orElse(Map.of())
                .forEach((name, level) -> {
                    levels.put(name.equalsIgnoreCase("root") ? LoggingSystem.ROOT_LOGGER_NAME : name, level);
                    membersOf(name).forEach(member -> levels.put(member, level));
                });
        return levels;
    }

    /** Spring's bean has the built-in groups. It lacks the application's if a bootstrap context has created it. */
    private List<String> membersOf(String name) {
        String[] own = ownGroups.get(name);
        if (own != null) {
            return List.of(own);
        }
        LoggerGroup group = context.getBeanProvider(LoggerGroups.class)
                .getIfUnique(LoggerGroups::new)
                .get(name);
        return group == null ? List.of() : group.getMembers();
    }

    private static LoggingSystem system() {
        return LoggingSystem.get(LoggingSystem.class.getClassLoader());
    }
}
