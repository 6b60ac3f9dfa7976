// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.environment.Containers;
import io.roster.spring.internal.environment.PropertyValues;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.ResolvableType;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The values that a bean's init method fills in where no key has set one, such as a URL from a host. To get them again
 * after a change, the method must find those properties unset. So it runs on a copy first, which no request reads.
 * One thread at a time.
 */
final class InitDefaults {
    private static final ThreadLocal<Object> TRIAL = new ThreadLocal<>();

    /** A property with a simple value or simple entries, and what it had before the first binding. */
    private record Slot(
            ConfigurationPropertyName name,
            Object owner,
            Field field,
            @Nullable Object initial) {
        boolean hasChangedIn(Object instance) {
            return !Objects.deepEquals(ReflectionUtils.getField(field, instance), initial);
        }
    }

    private final ConfigurationPropertiesBean bean;
    private final AutowireCapableBeanFactory factory;

    /** Empty without an init method. */
    private final List<Slot> slots = new ArrayList<>();

    /** The bean and its nested objects. */
    private final Set<Object> owners = Collections.newSetFromMap(new IdentityHashMap<>());

    InitDefaults(ConfigurationPropertiesBean bean, RootBeanDefinition definition, AutowireCapableBeanFactory factory) {
        this.bean = bean;
        this.factory = factory;
        Object instance = bean.getInstance();
        boolean hasInitMethod = instance instanceof InitializingBean
                || definition.getInitMethodNames() != null
                || !definition.getExternallyManagedInitMethods().isEmpty();
        boolean isResource = instance instanceof AutoCloseable || instance instanceof DisposableBean;
        if (hasInitMethod && !isResource) {
            BoundBean.tryTo(() -> addSlots(instance, bean.getAnnotation().prefix()));
        }
    }

    /** Whether this is the copy, which has its values already. */
    @SuppressWarnings("ReferenceEquality")
    static boolean isTrial(@Nullable Object instance) {
        return instance != null && TRIAL.get() == instance;
    }

    /**
     * The values for the properties that are not bound, and are no longer as they began.
     *
     * @param setBound calls the setters of the bound properties on the copy, because they may set others too
     */
    Map<ConfigurationPropertyName, @Nullable Object> compute(
            Set<ConfigurationPropertyName> bound, Set<ConfigurationPropertyName> removed, Consumer<Object> setBound) {
        List<Slot> open = slots.stream()
                .filter(slot -> !bound.contains(slot.name()) && slot.hasChangedIn(slot.owner()))
                .toList();
        Map<ConfigurationPropertyName, @Nullable Object> values = new HashMap<>();
        if (open.isEmpty()) {
            return values;
        }
        UnaryOperator<Object> copies = copyOwners();
        open.forEach(slot ->
                ReflectionUtils.setField(slot.field(), copies.apply(slot.owner()), Containers.copy(slot.initial())));
        Object trial = copies.apply(bean.getInstance());
        setBound.accept(trial);
        TRIAL.set(trial);
        try {
            factory.initializeBean(trial, bean.getName());
        } finally {
            TRIAL.remove();
        }
        for (Slot slot : open) {
            Object copy = copies.apply(slot.owner());
            // Otherwise another bean may have set it, or added its entries.
            if (slot.hasChangedIn(copy)
                    || (removed.contains(slot.name())
                            && Containers.isSimple(slot.field().getType()))) {
                values.put(slot.name(), Containers.copy(ReflectionUtils.getField(slot.field(), copy)));
            }
        }
        factory.destroyBean(trial);
        return values;
    }

    private void addSlots(Object owner, String prefix) {
        if (!owners.add(owner)) {
            return;
        }
        forEachField(owner, field -> {
            BeanProperty property = BeanProperty.find(owner, PropertyValues.name(field.getName()), 0)
                    .orElse(null);
            if (property == null) {
                return;
            }
            ConfigurationPropertyName name = PropertyValues.name(prefix, field.getName());
            Object value = Containers.copy(field.get(owner));
            if (hasSimpleEntries(field, value) || (property.setter() != null && Containers.isSimple(field.getType()))) {
                slots.add(new Slot(name, owner, field, value));
            } else if (value != null && isNested(field, value)) {
                addSlots(value, name.toString());
            }
        });
    }

    private UnaryOperator<Object> copyOwners() {
        IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();
        owners.forEach(owner -> copies.put(owner, new SpringObjenesis().newInstance(owner.getClass())));
        copies.forEach((owner, copy) -> forEachField(owner, field -> {
            Object value = field.get(owner);
            Object own = copies.containsKey(value) ? copies.get(value) : Containers.copy(value);
            field.set(copy, field.getType().isInstance(own) ? own : value);
        }));
        return owner -> Objects.requireNonNull(copies.get(owner));
    }

    private static boolean hasSimpleEntries(Field field, @Nullable Object copy) {
        return Containers.includes(field.getType())
                && ClassUtils.isAssignableValue(field.getType(), copy)
                && Stream.of(ResolvableType.forField(field).resolveGenerics(Object.class))
                        .allMatch(Containers::isSimple);
    }

    /** As for Spring Boot's metadata: an inner class, or one that is marked. Other objects may be collaborators. */
    private static boolean isNested(Field field, Object value) {
        return !(value instanceof Record
                        || value instanceof Enum
                        || value.getClass().isHidden())
                && (value.getClass().isNestmateOf(field.getDeclaringClass())
                        || field.isAnnotationPresent(NestedConfigurationProperty.class));
    }

    private static void forEachField(Object owner, ReflectionUtils.FieldCallback action) {
        ReflectionUtils.doWithFields(
                owner.getClass(),
                action,
                field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
    }
}
