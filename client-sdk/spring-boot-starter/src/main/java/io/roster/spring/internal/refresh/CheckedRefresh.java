// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.environment.LogLevels;
import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.imports.Ciphertext;
import io.roster.spring.internal.imports.ConfigImports;
import io.roster.spring.internal.imports.ImportCheck;
import io.roster.spring.internal.imports.Startup;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.PropertySource;

/**
 * Spring Cloud's refresh, whole or not at all. The new values are checked before a bean gets them. If the refresh fails
 * all the same, a second one brings the former values back. What fails in that one too is no verdict on the new values,
 * so they are applied without it. But a refresh that leaves a singleton destroyed fails, so that a rollout does not
 * destroy it in all instances. One thread at a time, which holds {@link #lock}.
 */
public final class CheckedRefresh implements Refresher {

    private static final Logger log = LoggerFactory.getLogger(CheckedRefresh.class);
    private static final Rebinder.Refresh OF_OTHERS = new Rebinder.Refresh() {};

    private final ConfigurableApplicationContext context;
    private final BoundBeans bound;

    /** The refresh that this class has started, on its thread. */
    @SuppressWarnings("ThreadLocalUsage") // Each application has its own.
    private final ThreadLocal<RefreshAttempt> attempt = new ThreadLocal<>();

    /** The keys that have changed in a refresh which could not end, whatever the values. */
    private final Set<ConfigurationPropertyName> unconfirmed = new HashSet<>();

    private final Set<List<String>> loggedOrigins = new HashSet<>();
    private @Nullable LogLevels logLevels;

    public CheckedRefresh(ConfigurableApplicationContext context, BoundBeans bound) {
        this.context = context;
        this.bound = bound;
    }

    @Override
    public @Nullable Object lock() {
        return context.getBeanProvider(ContextRefresher.class).getIfAvailable();
    }

    @Override
    public List<ConfigurationPropertiesBean> beans() {
        return bound.all();
    }

    @Override
    public boolean rebinds(ConfigurationPropertiesBean bean) {
        ConfigurationPropertiesRebinder rebinder =
                context.getBeanProvider(ConfigurationPropertiesRebinder.class).getIfUnique();
        BoundBean state = bound.of(bean.getInstance());
        return state != null
                && !state.hasRefused()
                && !bound.isSkipped(bean)
                && !PropertiesBeans.isReplaced(context, bean)
                && rebinder != null
                && rebinder.getBeanNames().contains(bean.getName())
                && Rebinder.isRefreshable(bean, rebinder);
    }

    @Override
    public Set<ConfigurationPropertyName> leftovers() {
        Set<ConfigurationPropertyName> all = new HashSet<>(bound.leftovers());
        all.addAll(unconfirmed);
        return all;
    }

    @Override
    public DestroyedBeans destroyed() {
        return bound.destroyed();
    }

    /** The refresh on the calling thread, which may be any. */
    public Rebinder.Refresh running() {
        return Objects.requireNonNullElse(attempt.get(), OF_OTHERS);
    }

    @Override
    public void run(ConfigImports imports, PropertyValues atStart, Ciphertext ciphertext) {
        if (logLevels == null) {
            // A runner may still be running.
            imports.startup().reads().stop(context.getEnvironment());
            logLevels = new LogLevels(context, imports.startup().reads().initialLevels());
        }
        LogLevels levels = logLevels;
        List<PropertySource<?>> next = NextSources.read(context, imports.startup());
        ciphertext.check(imports.readAgain(), next);
        ImportCheck.run(Startup.environmentOf(next), imports.readAgain());
        Function<List<PropertySource<?>>, RefreshAttempt> attempts =
                sources -> new RefreshAttempt(context, bound, imports, atStart, levels, sources);

        List<PropertySource<?>> reloaded = BootstrapSources.reload(context, next);
        try {
            apply(() -> attempts.apply(reloaded), imports);
        } catch (RuntimeException failure) {
            if (!BootstrapSources.differ(next, reloaded)) {
                throw failure;
            }
            apply(() -> attempts.apply(next), imports);
            log.warn(
                    "the bootstrap property sources keep their previous values, because the new ones fail: {}",
                    ConfigImports.withoutMessage(failure));
        }
    }

    /** It ends, because each further attempt skips one more bean. */
    private void apply(Supplier<RefreshAttempt> attempts, ConfigImports imports) {
        boolean hasEnded;
        do {
            RefreshAttempt started = attempts.get();
            attempt.set(started);
            try {
                hasEnded = tryOnce(started, imports);
            } finally {
                attempt.remove();
                bound.onRefreshEnded();
            }
        } while (!hasEnded);
    }

    /** Returns false if a bean has failed that the next attempt will skip. */
    private boolean tryOnce(RefreshAttempt started, ConfigImports imports) {
        try {
            started.run();
            return true;
        } catch (Throwable failure) {
            try {
                started.undo();
            } catch (RuntimeException | LinkageError second) {
                if (started.hasReachedBeans()
                        && !started.hasDestroyedBean()
                        && origin(second).equals(origin(failure))) {
                    applyDespite(failure, started, imports);
                    return true;
                }
                failure.addSuppressed(second);
            }
            if (started.hasSkippedFailedBean() && !started.hasDestroyedBean()) {
                return false;
            }
            throw failure;
        }
    }

    /** For a listener or a bean in the refresh scope that fails with any values. */
    private void applyDespite(Throwable failure, RefreshAttempt started, ConfigImports imports) {
        if (loggedOrigins.add(origin(failure))) {
            log.warn(
                    "a refresh fails with the previous values too, so the changed keys may need a restart: {}, at {}",
                    imports.reason(failure),
                    origin(failure));
        }
        unconfirmed.addAll(started.applyUnchecked());
    }

    /** The type of the first cause, and where it was thrown. Its message may have a value or a time. */
    private static List<String> origin(Throwable failure) {
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        Stream<String> frames = Stream.of(cause.getStackTrace())
                .filter(frame -> !frame.getClassName().contains(".reflect."))
                .limit(3)
                .map(StackTraceElement::toString);
        return Stream.concat(Stream.of(cause.getClass().getName()), frames).toList();
    }
}
