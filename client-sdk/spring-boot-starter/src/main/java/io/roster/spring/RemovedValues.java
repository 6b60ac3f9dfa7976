// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.beans.PropertyDescriptor;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Takes the values of removed keys out of a {@code @ConfigurationProperties} bean. Spring Cloud 2025.0 leaves them.
 * Stateless; thread: any.
 */
final class RemovedValues {

    private RemovedValues() {}

    /** Under these keys, the bean gets what a newly bound copy has. */
    static void reset(ConfigurationPropertiesBean bean, Object copy, List<String> keys) {
        ConfigurationPropertyName prefix =
                ConfigurationPropertyName.of(bean.getAnnotation().prefix());
        for (String key : keys) {
            ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
            if (prefix.isAncestorOf(name)) {
                FormerValues.ifSupported(() -> reset(bean.getInstance(), copy, name, prefix.getNumberOfElements()));
            }
        }
    }

    private static void reset(Object owner, Object copy, ConfigurationPropertyName key, int index) {
        BeanWrapper bean = new BeanWrapperImpl(owner);
        String wanted = key.getElement(index, ConfigurationPropertyName.Form.UNIFORM);
        for (PropertyDescriptor property : bean.getPropertyDescriptors()) {
            String name = property.getName();
            if (!name.replace("_", "").equalsIgnoreCase(wanted)) {
                continue;
            }
            Object present = bean.getPropertyValue(name);
            Object fresh = new BeanWrapperImpl(copy).getPropertyValue(name);
            boolean isWhole = index + 1 == key.getNumberOfElements()
                    || key.isNumericIndex(index + 1)
                    || present instanceof Map
                    || present instanceof Record;
            if (present == null || fresh == null || (isWhole && bean.isWritableProperty(name))) {
                bean.setPropertyValue(name, fresh);
            } else if (present instanceof Map<?, ?> map && fresh instanceof Map<?, ?> entries) {
                map.keySet().retainAll(entries.keySet());
            } else if (present instanceof Collection<?> collection && fresh instanceof Collection<?> elements) {
                collection.retainAll(elements);
            } else if (!isWhole) {
                reset(present, fresh, key, index + 1);
            }
        }
    }
}
