// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.environment.Containers;
import io.roster.spring.internal.environment.PropertyValues;
import java.lang.reflect.Constructor;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.util.ClassUtils;

/** Describes the beans with {@code @ConfigurationProperties}. Stateless; thread: any. */
public final class PropertiesBeans {
    private PropertiesBeans() {}

    /** Null if the object is no properties bean, or if it lacks the type that its definition declares. */
    static @Nullable ConfigurationPropertiesBean describe(ApplicationContext owner, Object instance, String name) {
        try {
            return ConfigurationPropertiesBean.get(owner, instance, name);
        } catch (IllegalArgumentException wrapped) {
            return null;
        }
    }

    /**
     * Whether other beans get another object than the one that was bound: a wrapper, a decorator, the product of a
     * factory bean, or a proxy that hides its target. That object may hold copies of the old values.
     */
    @SuppressWarnings("ReferenceEquality")
    static boolean isReplaced(ConfigurableApplicationContext owner, ConfigurationPropertiesBean bean) {
        Object exposed = owner.getBeanFactory().getSingleton(bean.getName());
        return exposed == null || exposed instanceof FactoryBean || target(exposed) != bean.getInstance();
    }

    static boolean hasInitMethod(ConfigurableListableBeanFactory factory, ConfigurationPropertiesBean bean) {
        return bean.getInstance() instanceof InitializingBean
                || (factory.getMergedBeanDefinition(bean.getName()) instanceof RootBeanDefinition definition
                        && !definition.getExternallyManagedInitMethods().isEmpty());
    }

    /** Whether destroying the bean for a refresh runs a method of it. Spring calls {@code close} only at the end. */
    static boolean hasDestroyMethod(ConfigurableListableBeanFactory factory, ConfigurationPropertiesBean bean) {
        return bean.getInstance() instanceof DisposableBean
                || (factory.getMergedBeanDefinition(bean.getName()) instanceof RootBeanDefinition definition
                        && !definition.getExternallyManagedDestroyMethods().isEmpty());
    }

    public static Object target(Object bean) {
        Object inner = AopProxyUtils.getSingletonTarget(bean);
        return inner == null ? bean : target(inner);
    }

    static Class<?> type(ConfigurationPropertiesBean bean) {
        return ClassUtils.getUserClass(bean.getInstance());
    }

    static ConfigurationPropertyName prefix(ConfigurationPropertiesBean bean) {
        return PropertyValues.name(bean.getAnnotation().prefix());
    }

    static boolean isValueObject(ConfigurationPropertiesBean bean) {
        return bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT;
    }

    /** The bean reads these keys and those below them. Other beans may share its prefix. */
    public static Set<ConfigurationPropertyName> names(ConfigurationPropertiesBean bean) {
        Class<?> type = type(bean);
        if (Containers.includes(type) || !bean.getAnnotation().ignoreUnknownFields()) {
            return Set.of(prefix(bean));
        }
        return (isValueObject(bean) ? parameters(type) : BeanProperty.names(type))
                .map(property -> PropertyValues.name(bean.getAnnotation().prefix(), property))
                .collect(Collectors.toSet());
    }

    private static Stream<String> parameters(Class<?> type) {
        List<String> names = new ArrayList<>();
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            String[] declared = new DefaultParameterNameDiscoverer().getParameterNames(constructor);
            Parameter[] parameters = constructor.getParameters();
            for (int i = 0; declared != null && i < Math.min(declared.length, parameters.length); i++) {
                Name renamed = parameters[i].getAnnotation(Name.class);
                names.add(renamed == null ? declared[i] : renamed.value());
            }
        }
        return names.stream();
    }
}
