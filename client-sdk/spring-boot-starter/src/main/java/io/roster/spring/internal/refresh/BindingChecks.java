// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.imports.ConfigImports;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.InstanceSupplier;
import org.springframework.beans.factory.support.RegisteredBean;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.ThrowingSupplier;

/**
 * Checks whether the environment fits the application's {@code @ConfigurationProperties} and {@code @Value}s, without
 * changing a bean. It includes beans that no refresh changes, because the next start would fail on them.
 * Not thread-safe.
 */
public final class BindingChecks {

    private static final Logger log = LoggerFactory.getLogger(BindingChecks.class);

    /** What Spring Boot binds before there are beans. */
    private static final Map<String, Bindable<?>> BOOT_PROPERTIES = Map.of(
            "logging.level", Bindable.mapOf(String.class, LogLevel.class),
            "logging.group", Bindable.mapOf(String.class, String[].class),
            "spring.main", Bindable.of(SpringMain.class));

    /** Spring Boot's own class for these is not public. */
    public record SpringMain(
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
    private final BooleanSupplier mayHaveOtherBeans;

    /**
     * Collects the checks that the present environment passes; the others would say nothing about a change.
     *
     * @param mayHaveOtherBeans whether a condition's key has changed since the start
     */
    BindingChecks(ConfigurableApplicationContext context, BooleanSupplier mayHaveOtherBeans) {
        this.mayHaveOtherBeans = mayHaveOtherBeans;
        this.context = context;
        BOOT_PROPERTIES.forEach(
                (name, type) -> add(() -> Binder.get(context.getEnvironment()).bind(name, type)));
        ConfigurableListableBeanFactory factory = context.getBeanFactory();
        for (String name : factory.getBeanDefinitionNames()) {
            Class<?> type = factory.getType(name, false);
            if (type != null && (isPlainSingleton(factory, name) || isRefreshScoped(factory, name))) {
                addValues(name);
            }
            // Lazy beans, and those of other scopes, are bound when they are used.
            if (type != null
                    && !factory.containsSingleton(name)
                    && factory.findAnnotationOnBean(name, ConfigurationProperties.class, false) != null) {
                add(() -> bindCopy(name, ClassUtils.getUserClass(type), copy -> {}));
            }
        }
    }

    /** The proxy of a scoped bean is a singleton, too. */
    public static boolean isPlainSingleton(ConfigurableListableBeanFactory factory, String name) {
        return factory.containsSingleton(name)
                && !factory.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(name));
    }

    public static boolean isRefreshScoped(ConfigurableListableBeanFactory factory, String name) {
        return Objects.equals(factory.getBeanDefinition(name).getScope(), "refresh");
    }

    /** Throws the first failure. */
    void run() {
        checks.forEach(Runnable::run);
    }

    /** Adds a properties singleton. The state is null for one that has no setters. */
    void addBean(ConfigurationPropertiesBean bean, @Nullable BoundBean state) {
        String name = bean.getName();
        BeanDefinition definition = context.getBeanFactory().getBeanDefinition(name);
        if (state != null) {
            // The dry run serves beans that cannot be copied. Only a copy shows what setters and validators say.
            add(() -> state.dryRun(() -> bind(name, bean.getInstance())));
            Consumer<Object> prepare = definition.getFactoryMethodName() == null ? copy -> {} : state::copyDefaults;
            add(() -> state.copyValid(bindCopy(name, PropertiesBeans.type(bean), prepare)));
        } else if (PropertiesBeans.isValueObject(bean)
                && definition instanceof AbstractBeanDefinition supplied
                && supplied.getInstanceSupplier() != null) {
            // Spring's own supplier uses the application's converters and validators.
            Supplier<?> supplier = supplied.getInstanceSupplier();
            add(() -> create(name, supplier));
        }
    }

    private void add(Runnable check) {
        try {
            check.run();
            checks.add(check);
        } catch (RuntimeException | LinkageError unsuitable) {
            log.debug("a bean cannot be checked before a refresh: {}", ConfigImports.withoutMessage(unsuitable));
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

    /** Returns false for a resource, whose constructor may acquire it. A data source does that at its first use. */
    private boolean bindCopy(String name, Class<?> type, Consumer<Object> prepare) {
        if (AutoCloseable.class.isAssignableFrom(type) && !DataSource.class.isAssignableFrom(type)) {
            return false;
        }
        Object copy = BeanUtils.instantiateClass(type);
        try {
            prepare.accept(copy);
            bind(name, copy);
            return true;
        } finally {
            if (copy instanceof AutoCloseable pool) {
                close(pool);
            }
        }
    }

    private static void close(AutoCloseable copy) {
        try {
            copy.close();
        } catch (Exception neverOpened) {
            log.debug("the copy of a bean cannot be closed: {}", ConfigImports.withoutMessage(neverOpened));
        }
    }

    private void bind(String name, Object instance) {
        context.getBean(ConfigurationPropertiesBindingPostProcessor.class)
                .postProcessBeforeInitialization(instance, name);
    }

    private void addValues(String name) {
        ConfigurableListableBeanFactory factory = context.getBeanFactory();
        Placeholders placeholders = Placeholders.of(factory, name);
        placeholders.texts().forEach(text -> addValue(name, text, () -> factory.resolveEmbeddedValue(text)));
        placeholders.values().forEach((target, text) -> {
            // An expression may have effects, so only its placeholders are checked.
            if (!text.contains("#{")) {
                addValue(name, text, () -> factory.resolveDependency(target, name));
            }
        });
    }

    private void addValue(String name, String text, Runnable resolution) {
        ConfigurableListableBeanFactory factory = context.getBeanFactory();
        add(() -> {
            try {
                resolution.run();
            } catch (TypeMismatchException wrongType) {
                // Without a cause, so that the reason for operators names the property.
                throw new IllegalArgumentException(text + ": " + wrongType.getMessage());
            } catch (IllegalArgumentException missing) {
                // Otherwise the singleton keeps its value, and the next start may not create it.
                if (isRefreshScoped(factory, name)
                        || Conditions.isCertain(factory, name)
                        || !mayHaveOtherBeans.getAsBoolean()) {
                    throw missing;
                }
            }
        });
    }
}
