// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Parameter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds the properties that an application has read once, and that no refresh reads again. Not thread-safe. */
final class StartupUses {

    private static final Logger log = LoggerFactory.getLogger(StartupUses.class);

    /** A refresh binds Spring Boot's own beans again, but the web server, the pools and the clients are built by then. */
    private static final List<ConfigurationPropertyName> FRAMEWORK =
            names("debug", "logging", "management", "roster", "server", "spring", "trace");

    private static final List<ConfigurationPropertyName> REFRESHED =
            names("logging.level", "spring.cloud", "spring.config");

    private static final Set<String> PROPERTY_CONDITIONS =
            Set.of("ConditionalOnProperty", "ConditionalOnBooleanProperty");

    private final Set<ConfigurationPropertyName> prefixes = new HashSet<>();
    private final Set<String> texts = new HashSet<>();

    /** @param notRebound the {@code @ConfigurationProperties} singletons that keep their values in a refresh */
    StartupUses(ConfigurableApplicationContext context, List<ConfigurationPropertiesBean> notRebound) {
        notRebound.forEach(this::addProperties);
        ConfigurableListableBeanFactory factory = context.getBeanFactory();
        for (String name : factory.getBeanDefinitionNames()) {
            // The proxy of a scoped bean is a singleton, too.
            if (factory.containsSingleton(name)
                    && !factory.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(name))) {
                ifReadable(name, () -> addSingleton(factory, name));
            }
        }
        // Only the report knows the beans that a condition has left out. A source is "class" or "class#method".
        ConditionEvaluationReport.get(factory).getConditionAndOutcomesBySource().keySet().stream()
                .map(source -> source.replaceFirst("#.*", ""))
                .filter(type -> !type.startsWith("org.springframework.boot."))
                .distinct()
                .forEach(type -> ifReadable(type, () -> addConditions(context, type)));
    }

    boolean includes(String key) {
        ConfigurationPropertyName name = PropertyValues.name(key);
        return prefixes.stream().anyMatch(prefix -> covers(prefix, name))
                || (FRAMEWORK.stream().anyMatch(prefix -> covers(prefix, name))
                        && REFRESHED.stream().noneMatch(prefix -> covers(prefix, name)));
    }

    /** The texts with placeholders, such as those of {@code @Value} and {@code @Scheduled}. */
    Set<String> texts() {
        return texts;
    }

    private static boolean covers(ConfigurationPropertyName prefix, ConfigurationPropertyName name) {
        return prefix.equals(name) || prefix.isAncestorOf(name);
    }

    private static List<ConfigurationPropertyName> names(String... keys) {
        return Stream.of(keys).map(PropertyValues::name).toList();
    }

    /** Other beans may share the prefix of a record, so only its components count. */
    private void addProperties(ConfigurationPropertiesBean bean) {
        String prefix = bean.getAnnotation().prefix();
        if (bean.asBindTarget().getBindMethod() != BindMethod.VALUE_OBJECT) {
            prefixes.add(PropertyValues.name(prefix));
            return;
        }
        for (Constructor<?> constructor :
                ClassUtils.getUserClass(bean.getInstance()).getDeclaredConstructors()) {
            String[] declared = new DefaultParameterNameDiscoverer().getParameterNames(constructor);
            Parameter[] parameters = constructor.getParameters();
            for (int i = 0; declared != null && i < Math.min(declared.length, parameters.length); i++) {
                Name renamed = parameters[i].getAnnotation(Name.class);
                prefixes.add(PropertyValues.name(prefix + "." + (renamed == null ? declared[i] : renamed.value())));
            }
        }
    }

    private void addSingleton(ConfigurableListableBeanFactory factory, String name) {
        if (factory.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                && definition.getResolvedFactoryMethod() != null) {
            addParameters(definition.getResolvedFactoryMethod());
        }
        Class<?> found = factory.getType(name, false);
        if (found == null) {
            return;
        }
        Class<?> type = ClassUtils.getUserClass(found);
        addTexts(type);
        ReflectionUtils.doWithFields(type, this::addTexts);
        Stream.of(type.getDeclaredConstructors()).forEach(this::addParameters);
        ReflectionUtils.doWithMethods(type, method -> {
            addTexts(method);
            // The parameters of other methods, such as request handlers, are resolved for each call.
            if (method.isAnnotationPresent(Autowired.class)) {
                addParameters(method);
            }
        });
    }

    private void addParameters(Executable executable) {
        Stream.of(executable.getParameters()).forEach(this::addTexts);
    }

    private void addTexts(AnnotatedElement element) {
        MergedAnnotations.from(element).forEach(this::addTexts);
    }

    private void addTexts(MergedAnnotation<?> annotation) {
        annotation.asMap(MergedAnnotation.Adapt.CLASS_TO_STRING).values().stream()
                .flatMap(value -> value instanceof String[] several ? Stream.of(several) : Stream.of(value))
                .forEach(value -> {
                    if (value instanceof String text && text.contains("${")) {
                        texts.add(text);
                    }
                });
    }

    /** It reads the class file, because the class may need a library that is missing. */
    private void addConditions(ConfigurableApplicationContext context, String type) {
        try {
            AnnotationMetadata metadata = new SimpleMetadataReaderFactory(context)
                    .getMetadataReader(type)
                    .getAnnotationMetadata();
            metadata.getAnnotations().forEach(this::addCondition);
            metadata.getDeclaredMethods()
                    .forEach(method -> method.getAnnotations().forEach(this::addCondition));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private void addCondition(MergedAnnotation<?> annotation) {
        String kind = annotation.getType().getSimpleName();
        if (kind.equals("ConditionalOnExpression")) {
            addTexts(annotation);
        } else if (PROPERTY_CONDITIONS.contains(kind)) {
            Stream.of("name", "value")
                    .flatMap(attribute -> Stream.of(annotation.getStringArray(attribute)))
                    .forEach(name -> prefixes.add(PropertyValues.name(annotation.getString("prefix") + "." + name)));
        }
    }

    private static void ifReadable(String name, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | LinkageError missingClass) {
            log.debug("cannot find the properties that {} has read at startup", name, missingClass);
        }
    }
}
