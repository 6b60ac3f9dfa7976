// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.InstanceSupplier;
import org.springframework.beans.factory.support.RegisteredBean;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.ThrowingSupplier;

/**
 * Checks whether the environment fits the application's {@code @ConfigurationProperties} and {@code @Value}s, without
 * changing a bean. It includes beans that no refresh changes, because the next start would fail on them.
 * Not thread-safe.
 */
final class BindingChecks {

    private static final Logger log = LoggerFactory.getLogger(BindingChecks.class);

    /** What Spring Boot binds before there are beans. */
    private static final Map<String, Bindable<?>> BOOT_PROPERTIES = Map.of(
            "logging.level", Bindable.mapOf(String.class, LogLevel.class),
            "logging.group", Bindable.mapOf(String.class, String[].class),
            "spring.main", Bindable.of(SpringMain.class));

    /** Spring Boot's own class for these is not public. */
    record SpringMain(
            Banner.Mode bannerMode,
            WebApplicationType webApplicationType,
            boolean allowBeanDefinitionOverriding,
            boolean allowCircularReferences,
            boolean keepAlive,
            boolean lazyInitialization,
            boolean logStartupInfo,
            boolean registerShutdownHook) {}

    private final ConfigurableApplicationContext context;
    private final List<Runnable> checks = new ArrayList<>();
    private final Map<String, Object> copies = new HashMap<>();

    /** Collects the checks that the present environment passes; the others would say nothing about a change. */
    BindingChecks(ConfigurableApplicationContext context, Collection<ConfigurationPropertiesBean> beans) {
        this.context = context;
        BOOT_PROPERTIES.forEach(
                (name, type) -> add(() -> Binder.get(context.getEnvironment()).bind(name, type)));
        beans.forEach(bean -> add(() -> bindCopy(bean)));
        ConfigurableListableBeanFactory factory = context.getBeanFactory();
        for (String name : factory.getBeanDefinitionNames()) {
            Class<?> type = factory.getType(name, false);
            if (type != null && (factory.containsSingleton(name) || isRefreshScoped(factory, name))) {
                addValues(name, ClassUtils.getUserClass(type));
            }
        }
    }

    /** The singletons with {@code @ConfigurationProperties} that exist; it creates no lazy ones. */
    static List<ConfigurationPropertiesBean> propertiesBeans(ConfigurableApplicationContext context) {
        ConfigurableListableBeanFactory factory = context.getBeanFactory();
        return Stream.of(factory.getBeanDefinitionNames())
                .flatMap(name -> Stream.ofNullable(factory.getSingleton(name))
                        .map(bean -> ConfigurationPropertiesBean.get(context, bean, name)))
                .filter(Objects::nonNull)
                .toList();
    }

    static boolean isRefreshScoped(ConfigurableListableBeanFactory factory, String name) {
        return Objects.equals(factory.getBeanDefinition(name).getScope(), "refresh");
    }

    /** Throws the first failure. */
    void run() {
        checks.forEach(Runnable::run);
    }

    /** A new instance of a bean with the values of the last run, if one can be made. */
    Optional<Object> copyOf(ConfigurationPropertiesBean bean) {
        return Optional.ofNullable(copies.get(bean.getName()));
    }

    private void add(Runnable check) {
        try {
            check.run();
            checks.add(check);
        } catch (RuntimeException | LinkageError unsuitable) {
            log.debug("a bean cannot be checked before a refresh: {}", ConfigImports.withoutMessage(unsuitable));
        }
    }

    private void bindCopy(ConfigurationPropertiesBean bean) {
        if (bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT) {
            // Spring's own supplier uses the application's converters and validators.
            if (context.getBeanFactory().getBeanDefinition(bean.getName()) instanceof AbstractBeanDefinition definition
                    && definition.getInstanceSupplier() != null) {
                create(bean.getName(), definition.getInstanceSupplier());
            }
        } else {
            bindCopy(bean.getName(), ClassUtils.getUserClass(bean.getInstance()));
        }
    }

    /** The supplier that Spring AOT generates needs the name of its bean. */
    private void create(String name, Supplier<?> supplier) {
        if (supplier instanceof InstanceSupplier<?> generated) {
            RegisteredBean bean = RegisteredBean.of(context.getBeanFactory(), name);
            var unused = ThrowingSupplier.of(() -> generated.get(bean)).get();
        } else {
            var unused = supplier.get();
        }
    }

    /** A copy of a resource, such as a connection pool, would leak. */
    private void bindCopy(String name, Class<?> type) {
        if (!AutoCloseable.class.isAssignableFrom(type)) {
            Object copy = BeanUtils.instantiateClass(type);
            context.getBean(ConfigurationPropertiesBindingPostProcessor.class)
                    .postProcessBeforeInitialization(copy, name);
            copies.put(name, copy);
        }
    }

    private void addValues(String name, Class<?> type) {
        if (isRefreshScoped(context.getBeanFactory(), name)
                && context.findAnnotationOnBean(name, ConfigurationProperties.class) != null) {
            add(() -> bindCopy(name, type));
        }
        try {
            ReflectionUtils.doWithFields(
                    type,
                    field -> addValue(name, field.getAnnotation(Value.class), new DependencyDescriptor(field, true)));
            for (Constructor<?> constructor : type.getDeclaredConstructors()) {
                for (int i = 0; i < constructor.getParameterCount(); i++) {
                    MethodParameter parameter = new MethodParameter(constructor, i);
                    addValue(
                            name,
                            parameter.getParameterAnnotation(Value.class),
                            new DependencyDescriptor(parameter, true));
                }
            }
        } catch (IllegalStateException | LinkageError missingClass) {
            log.debug("{} cannot be checked before a refresh", name, missingClass);
        }
    }

    /** An expression may have effects, so it is not checked. */
    private void addValue(String name, @Nullable Value value, DependencyDescriptor target) {
        if (value != null && !value.value().contains("#{")) {
            add(() -> resolve(name, value, target));
        }
    }

    private void resolve(String name, Value value, DependencyDescriptor target) {
        try {
            context.getBeanFactory().resolveDependency(target, name);
        } catch (TypeMismatchException wrongType) {
            // Without a cause, so that the reason for operators names the property.
            throw new IllegalArgumentException(value.value() + ": " + wrongType.getMessage());
        } catch (IllegalArgumentException missing) {
            // A singleton keeps its value, and the next start may not create it.
            if (isRefreshScoped(context.getBeanFactory(), name)) {
                throw missing;
            }
        }
    }
}
