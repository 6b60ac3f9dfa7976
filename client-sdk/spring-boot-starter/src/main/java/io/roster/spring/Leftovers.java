// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.beans.PropertyDescriptor;
import java.lang.reflect.Array;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Finds the values that have outlasted their keys in a refresh. Spring Cloud leaves log levels, and some of its versions
 * leave the values in beans. Not thread-safe.
 */
final class Leftovers {

    private final ConfigurableApplicationContext context;
    private final List<ConfigurationPropertiesBean> beans;
    private @Nullable BindingChecks copies;

    /** @param beans those that a refresh binds again */
    Leftovers(ConfigurableApplicationContext context, List<ConfigurationPropertiesBean> beans) {
        this.context = context;
        this.beans = beans;
    }

    /** Whether a logger or a bean still has a value for a key that the environment has lost. */
    boolean has(String removedKey) {
        ConfigurationPropertyName name = PropertyValues.name(removedKey);
        return LogLevels.isSet(removedKey) || beans.stream().anyMatch(bean -> differsFromNew(bean, name));
    }

    private boolean differsFromNew(ConfigurationPropertiesBean bean, ConfigurationPropertyName name) {
        ConfigurationPropertyName prefix =
                PropertyValues.name(bean.getAnnotation().prefix());
        if (!prefix.isAncestorOf(name)) {
            return false;
        }
        if (copies == null) {
            copies = new BindingChecks(context, beans);
        }
        int start = prefix.getNumberOfElements();
        Object present = value(bean.getInstance(), name, start);
        Object fresh = value(copies.copyOf(bean).orElse(null), name, start);
        // Some types, such as Pattern, have no equals.
        return !Objects.deepEquals(present, fresh) && !String.valueOf(present).equals(String.valueOf(fresh));
    }

    /** Follows a key from one of its elements on. Null if it leads nowhere. */
    private static @Nullable Object value(@Nullable Object owner, ConfigurationPropertyName key, int index) {
        if (owner == null || index == key.getNumberOfElements()) {
            return owner;
        }
        if (owner instanceof Map<?, ?> map) {
            return entry(map, key, index);
        }
        String wanted = key.getElement(index, Form.UNIFORM);
        if (key.isNumericIndex(index)) {
            Object array = owner instanceof Collection<?> collection ? collection.toArray() : owner;
            int position = Integer.parseInt(wanted);
            return array.getClass().isArray() && position < Array.getLength(array)
                    ? value(Array.get(array, position), key, index + 1)
                    : null;
        }
        BeanWrapper bean = new BeanWrapperImpl(owner);
        for (PropertyDescriptor property : bean.getPropertyDescriptors()) {
            if (property.getReadMethod() != null
                    && property.getName().replace("_", "").equalsIgnoreCase(wanted)) {
                return value(bean.getPropertyValue(property.getName()), key, index + 1);
            }
        }
        return null;
    }

    /** The key of an entry may have several elements. */
    private static @Nullable Object entry(Map<?, ?> map, ConfigurationPropertyName key, int index) {
        StringBuilder wanted = new StringBuilder();
        for (int i = index; i < key.getNumberOfElements(); i++) {
            wanted.append(i == index ? "" : ".").append(key.getElement(i, Form.ORIGINAL));
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                if (String.valueOf(entry.getKey()).equalsIgnoreCase(wanted.toString())) {
                    return value(entry.getValue(), key, i + 1);
                }
            }
        }
        return null;
    }
}
