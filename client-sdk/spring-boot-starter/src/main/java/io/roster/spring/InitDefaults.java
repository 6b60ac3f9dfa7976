// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ReflectionUtils;

/**
 * The values that a bean's init method fills in where no key has set one, such as a URL from a host. To get them again
 * after a change, the method must find those properties unset. So it runs on a copy first, which no request reads.
 * One thread at a time.
 */
final class InitDefaults {
    private static final ThreadLocal<Object> TRIAL = new ThreadLocal<>();

    private final ConfigurationPropertiesBean bean;
    private final AutowireCapableBeanFactory factory;

    /** The fields of simple properties, with their values before the first binding. Empty without an init method. */
    private final Map<Field, @Nullable Object> unset = new HashMap<>();

    InitDefaults(ConfigurationPropertiesBean bean, RootBeanDefinition definition, AutowireCapableBeanFactory factory) {
        this.bean = bean;
        this.factory = factory;
        Object instance = bean.getInstance();
        boolean hasInitMethod = instance instanceof InitializingBean
                || definition.getInitMethodNames() != null
                || !definition.getExternallyManagedInitMethods().isEmpty();
        boolean isResource = instance instanceof AutoCloseable || instance instanceof DisposableBean;
        if (hasInitMethod && !isResource) {
            ReflectionUtils.doWithFields(
                    instance.getClass(), field -> unset.put(field, field.get(instance)), this::isSimpleProperty);
        }
    }

    /** Whether this is the copy, which has its values already and shares its nested objects with the bean. */
    @SuppressWarnings("ReferenceEquality")
    static boolean isTrial(@Nullable Object instance) {
        return instance != null && TRIAL.get() == instance;
    }

    /** The values for the properties that are not bound, and are no longer as they began. */
    Map<ConfigurationPropertyName, @Nullable Object> compute(
            Set<ConfigurationPropertyName> bound, Set<ConfigurationPropertyName> removed) {
        Object instance = bean.getInstance();
        List<Field> fields = unset.keySet().stream()
                .filter(field -> !bound.contains(name(field))
                        && !Objects.equals(ReflectionUtils.getField(field, instance), unset.get(field)))
                .toList();
        Map<ConfigurationPropertyName, @Nullable Object> values = new HashMap<>();
        if (fields.isEmpty()) {
            return values;
        }
        Object copy = initializedCopy(fields);
        for (Field field : fields) {
            Object value = ReflectionUtils.getField(field, copy);
            // Otherwise another bean has set it.
            if (removed.contains(name(field)) || !Objects.equals(value, unset.get(field))) {
                values.put(name(field), value);
            }
        }
        factory.destroyBean(copy);
        return values;
    }

    private Object initializedCopy(List<Field> withoutValues) {
        Object instance = bean.getInstance();
        Object copy = new SpringObjenesis().newInstance(instance.getClass());
        ReflectionUtils.doWithFields(
                instance.getClass(),
                field -> {
                    Object value = withoutValues.contains(field) ? unset.get(field) : field.get(instance);
                    Object own = Containers.copy(value);
                    field.set(copy, field.getType().isInstance(own) ? own : value);
                },
                field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
        TRIAL.set(copy);
        try {
            factory.initializeBean(copy, bean.getName());
        } finally {
            TRIAL.remove();
        }
        return copy;
    }

    private boolean isSimpleProperty(Field field) {
        return ReflectionUtils.COPYABLE_FIELDS.matches(field)
                && Containers.isSimple(field.getType())
                && field.trySetAccessible()
                && BeanProperty.find(bean.getInstance(), PropertyValues.name(field.getName()), 0)
                        .map(BeanProperty::setter)
                        .isPresent();
    }

    private ConfigurationPropertyName name(Field field) {
        return PropertyValues.name(bean.getAnnotation().prefix(), field.getName());
    }
}
