// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

import io.roster.spring.internal.environment.LogLevels;
import io.roster.spring.internal.environment.PropertyValues;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

/**
 * Notes the keys that code reads from the environment while the application starts, because that code may keep their
 * values. It observes them as a property source without values. Thread: any.
 */
public final class StartupReads {

    /** A refresh binds Spring's own beans again, but the web server, the pools and the clients are built by then. */
    public static final Set<ConfigurationPropertyName> FRAMEWORK = PropertyValues.namesOfKeys(
            List.of("debug", "logging", "management", "roster", "server", "spring", "trace"));

    private static final String SOURCE = "rosterReads";

    private static final Pattern PLUMBING =
            Pattern.compile("(java|jdk|org\\.springframework|io\\.roster\\.spring|com\\.ulisesbocchio)\\..*");

    /** What these read is known from the beans and their annotations, or is read again in a refresh. */
    private static final List<String> KNOWN_READERS = List.of(
            "org.springframework.boot.context.properties.ConfigurationPropertiesBinder",
            "org.springframework.cloud.context.scope.GenericScope",
            "io.roster.spring.internal.imports.ImportLifecycle",
            "io.roster.spring.internal.setup.IgnoredProperties",
            "io.roster.spring.internal.refresh.BindingChecks",
            "io.roster.spring.internal.environment.PropertyValues");

    /** The reader is the nearest class outside of Spring and the JDK. */
    private record Read(ConfigurationPropertyName name, String reader) {}

    private final Set<Read> reads = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Thread observed;
    private volatile @Nullable Map<String, LogLevel> initialLevels;

    void start(ConfigurableEnvironment environment) {
        observe(environment, reads::add);
    }

    /** A class that reads its key again during a refresh, as a listener of its events does, keeps no old value. */
    public void startRefresh(ConfigurableEnvironment environment) {
        observe(environment, reads::remove);
    }

    /** Leaves a refresh on another thread alone. */
    void stopIfObserved(ConfigurableEnvironment environment) {
        if (Thread.currentThread().equals(observed)) {
            stop(environment);
        }
    }

    public void stop(ConfigurableEnvironment environment) {
        observed = null;
        environment.getPropertySources().remove(SOURCE);
        // Only code that lists all properties reads this one, and then the reads say nothing about a key.
        if (names().contains(PropertyValues.name(ImportLifecycle.ID))) {
            reads.clear();
        }
    }

    public Set<ConfigurationPropertyName> names() {
        return reads.stream().map(Read::name).collect(Collectors.toSet());
    }

    /** The log levels just before Spring Boot applied {@code logging.level}, such as those of {@code logback.xml}. */
    public Map<String, LogLevel> initialLevels() {
        return Objects.requireNonNullElse(initialLevels, Map.of(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.INFO));
    }

    private void observe(ConfigurableEnvironment environment, Consumer<Read> onRead) {
        observed = Thread.currentThread();
        MutablePropertySources sources = environment.getPropertySources();
        // Spring Boot's view of all sources stays first.
        sources.addAfter(sources.iterator().next().getName(), new MapPropertySource(SOURCE, Map.of()) {
            @Override
            public @Nullable Object getProperty(String key) {
                if (Thread.currentThread().equals(observed)) {
                    note(key, onRead);
                }
                return null;
            }
        });
    }

    private void note(String key, Consumer<Read> onRead) {
        if (key.equals(LogLevels.PREFIX) && isCalledBy(List.of(LoggingApplicationListener.class.getName()))) {
            // Only the first read comes before the levels change.
            initialLevels = Objects.requireNonNullElseGet(initialLevels, LogLevels::configured);
        }
        ConfigurationPropertyName name = PropertyValues.name(key);
        if (!name.isEmpty() && !PropertyValues.covers(FRAMEWORK, name) && !isCalledBy(KNOWN_READERS)) {
            onRead.accept(new Read(name, reader()));
        }
    }

    private static boolean isCalledBy(List<String> classes) {
        return StackWalker.getInstance().walk(frames -> frames.anyMatch(each -> classes.contains(each.getClassName())));
    }

    private static String reader() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .filter(name -> !PLUMBING.matcher(name).matches())
                        .findFirst()
                        .orElse(""));
    }
}
