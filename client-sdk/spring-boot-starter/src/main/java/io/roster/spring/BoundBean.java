// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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

    /** For each bound property, the value that the code had given it. */
    private final Map<ConfigurationPropertyName, @Nullable Object> defaults = new HashMap<>();

    /** The bound properties whose former values cannot be read. */
    private final Set<ConfigurationPropertyName> unreadable = new HashSet<>();

    /** The containers of properties without a setter. Other beans may have kept them. */
    private final Map<ConfigurationPropertyName, Object> firstContainers = new HashMap<>();

    private volatile Set<ConfigurationPropertyName> leftovers = Set.of();
    private volatile @Nullable Thread checking;
    private volatile boolean isInUse;
    private volatile boolean hasRefused;

    BoundBean(ConfigurationPropertiesBean bean, InitDefaults initDefaults) {
        this.instance = bean.getInstance();
        this.prefix = PropertiesBeans.prefix(bean);
        this.initDefaults = initDefaults;
    }

    /** The properties that still have the value of a removed key. */
    Set<ConfigurationPropertyName> leftovers() {
        return leftovers;
    }

    /** Whether it is a running resource that has not taken its last values. */
    boolean hasRefused() {
        return hasRefused;
    }

    boolean isInUse() {
        return isInUse;
    }

    boolean isDryRun() {
        return Thread.currentThread().equals(checking);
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

    /** Gives a new instance the values that code has set in this bean, as far as they are known. */
    void copyDefaults(Object copy) {
        ReflectionUtils.doWithFields(
                copy.getClass(),
                field -> field.set(copy, field.get(instance)),
                field -> ReflectionUtils.COPYABLE_FIELDS.matches(field)
                        && Containers.isSimple(field.getType())
                        && field.trySetAccessible());
        defaults.forEach((name, value) -> {
            if (value == null || Containers.includes(value.getClass()) || Containers.isSimple(value.getClass())) {
                tryTo(() -> BeanProperty.find(copy, name, prefix.getNumberOfElements())
                        .ifPresent(property -> property.set(Containers.copy(value))));
            }
        });
    }

    Optional<BeanProperty> property(ConfigurationPropertyName name) {
        return BeanProperty.find(instance, name, prefix.getNumberOfElements());
    }

    /** False for a property of a nested object that the running binding has just created. */
    boolean has(ConfigurationPropertyName name) {
        return name.equals(prefix) || property(name).isPresent();
    }

    /** Before a property is bound. The getter is null if there is none. */
    void saveDefault(ConfigurationPropertyName name, @Nullable Supplier<?> getter) {
        if (!defaults.containsKey(name)
                && !unreadable.contains(name)
                && (getter == null || !tryTo(() -> defaults.put(name, Containers.copy(getter.get()))))) {
            unreadable.add(name);
        }
    }

    @Nullable
    Object copyOfDefault(ConfigurationPropertyName name) {
        return Containers.copy(defaults.get(name));
    }

    /** A container is replaced whole, so that readers see all its old or all its new entries. */
    void set(ConfigurationPropertyName name, @Nullable Object value) {
        BeanProperty property = property(name).orElse(null);
        if (property == null) {
            if (name.equals(prefix) && value != null) {
                Containers.update(instance, value);
            }
        } else if (property.setter() != null) {
            property.set(value);
        } else if (value != null && Containers.includes(value.getClass())) {
            Object first = firstContainers.computeIfAbsent(name, absent -> property.get());
            if (!property.set(value) && first != null) {
                Containers.update(first, value);
            }
        }
    }

    /** Ends a binding: the properties that it has not bound get their defaults back. */
    void onBound(Set<ConfigurationPropertyName> bound) {
        List<ConfigurationPropertyName> removed = defaults.keySet().stream()
                .filter(name -> !bound.contains(name))
                .sorted(Comparator.comparing(ConfigurationPropertyName::getNumberOfElements))
                .toList();
        Map<ConfigurationPropertyName, @Nullable Object> values = new LinkedHashMap<>();
        removed.forEach(name -> values.put(name, defaults.get(name)));
        if (isInUse) {
            values.putAll(initDefaults.compute(bound, Set.copyOf(removed)));
        }
        Set<ConfigurationPropertyName> left = new HashSet<>();
        values.forEach((name, value) -> {
            if (tryTo(() -> set(name, value))) {
                defaults.remove(name);
            } else {
                left.add(name);
            }
        });
        unreadable.stream()
                .filter(name -> !bound.contains(name)
                        && property(name).map(BeanProperty::setter).isPresent())
                .forEach(left::add);
        firstContainers.keySet().removeIf(name -> !has(name));
        firstContainers.forEach((name, first) -> property(name)
                .map(BeanProperty::get)
                .ifPresent(present ->
                        tryTo(() -> Containers.update(first, Objects.requireNonNull(Containers.copy(present))))));
        leftovers = left;
        hasRefused = false;
        isInUse = true;
    }

    /** Whether a failure says that a resource, such as a connection pool, takes no new values while it runs. */
    boolean onFailure(Exception failure) {
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        hasRefused = isInUse
                && instance instanceof AutoCloseable
                && (cause instanceof UnsupportedOperationException || cause instanceof IllegalStateException);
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
}
