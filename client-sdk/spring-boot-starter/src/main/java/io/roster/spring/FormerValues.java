// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.beans.PropertyDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.BeansException;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * What {@code @ConfigurationProperties} beans had under some keys. Binding the former environment again is no undo: it
 * leaves the values of keys that only the rejected content had. Not thread-safe.
 */
final class FormerValues {

    private static final Logger log = LoggerFactory.getLogger(FormerValues.class);

    private final List<Runnable> steps = new ArrayList<>();
    private final Set<Object> containers = Collections.newSetFromMap(new IdentityHashMap<>());

    void add(ConfigurationPropertiesBean bean, Set<String> keys) {
        ConfigurationPropertyName prefix =
                ConfigurationPropertyName.of(bean.getAnnotation().prefix());
        for (String key : keys) {
            ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
            if (prefix.isAncestorOf(name)) {
                ifSupported(() -> add(bean.getInstance(), name, prefix.getNumberOfElements()));
            }
        }
    }

    void restore() {
        steps.forEach(FormerValues::ifSupported);
    }

    /** Follows a key from one of its elements on. The binder replaces the entries of maps and lists whole. */
    private void add(@Nullable Object owner, ConfigurationPropertyName key, int index) {
        if (owner instanceof Map<?, ?> map) {
            addEntries(map);
        } else if (owner instanceof Collection<?> collection) {
            addElements(collection);
        } else if (owner != null && index < key.getNumberOfElements()) {
            BeanWrapper bean = new BeanWrapperImpl(owner);
            String wanted = key.getElement(index, ConfigurationPropertyName.Form.UNIFORM);
            for (PropertyDescriptor property : bean.getPropertyDescriptors()) {
                if (property.getName().replace("_", "").equalsIgnoreCase(wanted)) {
                    Object value = bean.getPropertyValue(property.getName());
                    add(value, key, index + 1);
                    steps.add(() -> bean.setPropertyValue(property.getName(), value));
                }
            }
        }
    }

    private <K, V> void addEntries(Map<K, V> map) {
        if (containers.add(map)) {
            Map<K, V> former = new LinkedHashMap<>(map);
            steps.add(() -> {
                map.keySet().retainAll(former.keySet());
                map.putAll(former);
            });
        }
    }

    private <E> void addElements(Collection<E> collection) {
        if (containers.add(collection)) {
            List<E> former = new ArrayList<>(collection);
            steps.add(() -> {
                collection.clear();
                collection.addAll(former);
            });
        }
    }

    /** A property may lack a getter or a setter, and a collection may be immutable. */
    static void ifSupported(Runnable step) {
        try {
            step.run();
        } catch (BeansException | UnsupportedOperationException unsupported) {
            log.debug("a property cannot be restored directly: {}", ConfigImports.withoutMessage(unsupported));
        }
    }
}
