// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.environment.Containers;
import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.imports.ConfigImports;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A properties singleton, and the values that binding has overwritten. With those, a later binding gives the result of
 * a new start. It is changed only while its bean is bound, which one thread does at a time.
 */
final class BoundBean {
    private static final Logger log = LoggerFactory.getLogger(BoundBean.class);

    private final Object instance;
    private final ConfigurationPropertyName prefix;
    private final InitDefaults initDefaults;

    private final Map<ConfigurationPropertyName, BoundProperty> properties = new HashMap<>();

    /** What the init method gives the properties without a key. */
    private Map<ConfigurationPropertyName, @Nullable Object> computed = Map.of();

    /** The containers that a bean never replaces itself. Other beans may have kept them. */
    private final Map<ConfigurationPropertyName, Object> firstContainers = new HashMap<>();

    private volatile Set<ConfigurationPropertyName> leftovers = Set.of();
    private volatile @Nullable Thread checking;
    private volatile boolean isInUse;
    private volatile boolean isInitialized;
    private volatile boolean wasRebound;
    private volatile boolean isWithoutLifecycle;
    private volatile boolean hasRefused;
    private volatile boolean isCopyValid;

    BoundBean(ConfigurationPropertiesBean bean, InitDefaults initDefaults) {
        this.instance = bean.getInstance();
        this.prefix = PropertiesBeans.prefix(bean);
        this.initDefaults = initDefaults;
    }

    /** The properties that may still have the value of an earlier version. */
    Set<ConfigurationPropertyName> leftovers() {
        return leftovers;
    }

    /** Whether it has not taken its last values, although a new instance may. */
    boolean hasRefused() {
        return hasRefused;
    }

    boolean isInUse() {
        return isInUse;
    }

    boolean isDryRun() {
        return Thread.currentThread().equals(checking);
    }

    /** Sets whether a new instance has accepted the values of the running refresh. */
    void copyValid(boolean isValid) {
        isCopyValid = isValid;
    }

    /** Lets a binding convert the values, but not set them. */
    void dryRun(Runnable binding) {
        checking = Thread.currentThread();
        try {
            binding.run();
        } finally {
            checking = null;
        }
    }

    /** Lets a binding set the values without running an init or destroy method, not even on a copy. */
    void withoutLifecycle(Runnable binding) {
        isWithoutLifecycle = true;
        try {
            binding.run();
            onInitialized();
        } finally {
            isWithoutLifecycle = false;
        }
    }

    /** Notes that the bean keeps the values of a later version, even if the next ones are those of the start. */
    void keepValues() {
        if (wasRebound) {
            leftovers = Set.copyOf(properties.keySet());
        }
    }

    /** Gives a new instance the values that code has set in this bean, as far as they are known. */
    void copyDefaults(Object copy) {
        ReflectionUtils.doWithFields(
                copy.getClass(),
                field -> field.set(copy, field.get(instance)),
                field -> ReflectionUtils.COPYABLE_FIELDS.matches(field)
                        && Containers.isSimple(field.getType())
                        && hasSetter(field)
                        && field.trySetAccessible());
        properties.forEach((name, bound) -> {
            Object value = bound.copyOfInitial();
            if (value == null || Containers.includes(value.getClass()) || Containers.isSimple(value.getClass())) {
                tryTo(() -> BeanProperty.find(copy, name, prefix.getNumberOfElements())
                        .ifPresent(property -> {
                            if (property.setter() == null) {
                                property.replaceField(value);
                            } else {
                                property.setField(value);
                            }
                        }));
            }
        });
    }

    /** Other fields are the state of the running bean, such as whether it has started. */
    private boolean hasSetter(Field field) {
        return BeanProperty.find(instance, PropertyValues.name(field.getName()), 0)
                .filter(property -> property.setter() != null)
                .isPresent();
    }

    /** Also empty if a getter on the way fails, which must not fail a startup. */
    Optional<BeanProperty> property(ConfigurationPropertyName name) {
        List<BeanProperty> found = new ArrayList<>();
        tryTo(() ->
                BeanProperty.find(instance, name, prefix.getNumberOfElements()).ifPresent(found::add));
        return found.stream().findFirst();
    }

    /** False for a property of a nested object that the running binding has just created. */
    boolean has(ConfigurationPropertyName name) {
        return name.equals(prefix) || property(name).isPresent();
    }

    /** Before a property is bound. The getter is null if there is none. */
    BoundProperty track(ConfigurationPropertyName name, @Nullable Supplier<?> getter) {
        return properties.computeIfAbsent(
                name, absent -> new BoundProperty(property(name).orElse(null), getter));
    }

    /**
     * Gives a property's container other entries, as the binder does before it calls a setter. The container is replaced
     * whole, so that readers see all its old or all its new entries.
     */
    void setEntries(ConfigurationPropertyName name, @Nullable Object entries) {
        if (entries == null || !Containers.includes(entries.getClass())) {
            return;
        }
        if (name.equals(prefix)) {
            Containers.update(instance, entries);
        }
        property(name).ifPresent(property -> {
            Object present = property.get();
            boolean isKept = property.setter() == null
                    || property.field()
                            .filter(field -> Modifier.isFinal(field.getModifiers()))
                            .isPresent();
            if (property.replaceField(Containers.copy(entries))) {
                if (isKept && present != null) {
                    firstContainers.putIfAbsent(name, present);
                }
            } else if (present != null && property.setter() == null) {
                Containers.update(present, entries);
            }
        });
    }

    /** Before a binding. */
    void onStart() {
        computed = Map.of();
        forEachContainer(BoundProperty::findAddedEntries);
    }

    /** The init method has found its own results this time, and may have added to them. */
    void onInitialized() {
        computed.forEach((name, value) -> tryTo(() -> {
            setEntries(name, value);
            property(name).ifPresent(property -> property.setField(value));
        }));
        updateFirstContainers();
        forEachContainer(BoundProperty::noteOwnEntries);
        if (isInitialized && !hasRefused) {
            wasRebound = true;
        }
        isInitialized = true;
    }

    /** Ends a binding: the properties that it has not bound get the values that they have without a key. */
    void onBound(Set<ConfigurationPropertyName> bound) {
        if (isInUse) {
            Set<ConfigurationPropertyName> removed = new HashSet<>(properties.keySet());
            removed.removeAll(bound);
            // They stay if the init method fails on the copy.
            leftovers = Set.copyOf(removed);
            if (!isWithoutLifecycle) {
                computed = initDefaults.compute(bound, removed, copy -> setAgain(copy, bound));
            }
            if (!removed.isEmpty()) {
                keepingValues(bound, () -> resetAll(removed));
            }
            computed.forEach(
                    (name, value) -> property(name).ifPresent(property -> property.setField(Containers.copy(value))));
            updateFirstContainers();
            removed.retainAll(properties.keySet());
            leftovers = removed;
        }
        hasRefused = false;
        isInUse = true;
    }

    /**
     * Whether a failure is due to the running instance rather than to the values. A connection pool may take no new
     * address, and a setter may compare its argument with a value that has not changed yet.
     */
    boolean onFailure(Exception failure) {
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        boolean isSealed = instance instanceof AutoCloseable
                && (cause instanceof UnsupportedOperationException || cause instanceof IllegalStateException);
        hasRefused = isInUse && (isSealed || isCopyValid);
        if (hasRefused) {
            keepValues();
        }
        return hasRefused;
    }

    /** An accessor may throw, for example because it does not take the null that its field began with. */
    static boolean tryTo(Runnable access) {
        try {
            access.run();
            return true;
        } catch (RuntimeException | LinkageError failure) {
            log.debug("a property cannot be read or restored: {}", ConfigImports.withoutMessage(failure));
            return false;
        }
    }

    private void setAgain(Object copy, Set<ConfigurationPropertyName> bound) {
        properties.forEach((name, state) -> {
            if (bound.contains(name) && state.isSimple()) {
                BeanProperty.find(copy, name, prefix.getNumberOfElements())
                        .filter(property -> property.setter() != null)
                        .ifPresent(state::setAgain);
            }
        });
    }

    /** A nested object goes before its properties, so that no reader sees it half reset. */
    private void resetAll(Set<ConfigurationPropertyName> removed) {
        removed.stream()
                .sorted(Comparator.comparing(ConfigurationPropertyName::getNumberOfElements))
                .filter(name -> tryTo(() -> reset(name, Objects.requireNonNull(properties.get(name)))))
                .forEach(properties::remove);
    }

    private void reset(ConfigurationPropertyName name, BoundProperty bound) {
        Object value = Containers.copy(computed.getOrDefault(name, bound.valueWithoutKey()));
        property(name)
                .filter(property -> property.setter() != null)
                .ifPresentOrElse(property -> bound.reset(property, value), () -> setEntries(name, value));
    }

    /** A removed key may be a former name of one that is still set. */
    private void keepingValues(Set<ConfigurationPropertyName> bound, Runnable change) {
        List<Runnable> repairs = new ArrayList<>();
        properties.forEach((name, state) -> tryTo(() -> property(name)
                .filter(unused -> bound.contains(name))
                .ifPresent(property -> {
                    Object value = property.get();
                    repairs.add(() -> {
                        if (!Objects.deepEquals(value, property.get())) {
                            state.setAgain(property);
                        }
                    });
                })));
        change.run();
        repairs.forEach(BoundBean::tryTo);
    }

    private void forEachContainer(BiConsumer<BoundProperty, @Nullable Object> action) {
        properties.forEach((name, bound) -> {
            if (bound.isContainer()) {
                tryTo(() -> action.accept(
                        bound,
                        name.equals(prefix)
                                ? instance
                                : property(name).map(BeanProperty::get).orElse(null)));
            }
        });
    }

    private void updateFirstContainers() {
        firstContainers.keySet().removeIf(name -> !has(name));
        firstContainers.forEach((name, first) -> property(name)
                .map(BeanProperty::get)
                .ifPresent(present ->
                        tryTo(() -> Containers.update(first, Objects.requireNonNull(Containers.copy(present))))));
    }
}
