// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.report;

import io.roster.spring.internal.refresh.BindingChecks;
import io.roster.spring.internal.refresh.PropertiesBeans;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.ScannedGenericBeanDefinition;
import org.springframework.util.ClassUtils;

/**
 * The classes that can know the application's properties beans, and whose bytecode is therefore worth reading. They are
 * in the packages of the application, of its scanned components, of those beans, and of the beans that get one injected.
 * Not thread-safe.
 */
final class OwnClasses {

    private final ConfigurableListableBeanFactory factory;
    private final Set<String> packages;
    private final Map<String, Class<?>> beans = new LinkedHashMap<>();

    /** @param sources the names of the properties beans */
    OwnClasses(ConfigurableListableBeanFactory factory, Collection<String> applicationPackages, Set<String> sources) {
        this.factory = factory;
        this.packages = new HashSet<>(applicationPackages);
        Set<String> users = new HashSet<>(sources);
        sources.forEach(name -> users.addAll(List.of(factory.getDependentBeans(name))));
        for (String name : factory.getBeanDefinitionNames()) {
            if (isRelevant(name)) {
                Class<?> type = typeOf(name);
                beans.put(name, type);
                if (users.contains(name) || factory.getBeanDefinition(name) instanceof ScannedGenericBeanDefinition) {
                    packages.add(type.getPackageName());
                    creator(name)
                            .ifPresent(method ->
                                    packages.add(method.getDeclaringClass().getPackageName()));
                }
            }
        }
    }

    private boolean isRelevant(String name) {
        return BindingChecks.isPlainSingleton(factory, name)
                || BindingChecks.isRefreshScoped(factory, name)
                || (factory.getBeanDefinition(name).isPrototype() && factory.getDependentBeans(name).length > 0);
    }

    /** Without its proxy. It creates no bean. */
    Class<?> typeOf(String name) {
        Object singleton = BindingChecks.isPlainSingleton(factory, name) ? factory.getSingleton(name) : null;
        Class<?> type = singleton == null
                ? factory.getType(name, false)
                : PropertiesBeans.target(singleton).getClass();
        return type == null ? Object.class : ClassUtils.getUserClass(type);
    }

    static boolean isOfFramework(String className) {
        return className.startsWith("java.") || className.startsWith("org.springframework.");
    }

    /** The superclasses and interfaces, and the type itself. */
    static Set<Class<?>> hierarchy(Class<?> type) {
        Set<Class<?>> all = new LinkedHashSet<>(Set.of(type));
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .forEach(parent -> all.addAll(hierarchy(parent)));
        return all;
    }

    boolean includes(String className) {
        String home = ClassUtils.getPackageName(className) + ".";
        return !isOfFramework(className) && packages.stream().anyMatch(own -> home.startsWith(own + "."));
    }

    /** The classes of the singletons, the beans in the refresh scope and the injected prototypes, by their bean names. */
    Map<String, Class<?>> beans() {
        return beans;
    }

    /** The {@code @Bean} method or other factory method of a bean. */
    Optional<Method> creator(String name) {
        return factory.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                ? Optional.ofNullable(definition.getResolvedFactoryMethod())
                : Optional.empty();
    }

    /** The own classes that may have the code of a call: those of the declared type and of the beans of that type. */
    Stream<Class<?>> implementing(Class<?> declared) {
        return Stream.concat(Stream.of(declared), beans.values().stream().filter(declared::isAssignableFrom))
                .flatMap(type -> hierarchy(type).stream())
                .filter(type -> includes(type.getName()))
                .distinct();
    }
}
