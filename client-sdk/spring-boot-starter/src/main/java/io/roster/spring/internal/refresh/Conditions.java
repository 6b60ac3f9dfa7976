// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.environment.PropertyValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.MethodMetadata;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;

/** The keys and expressions that decide which beans an application has. */
public record Conditions(Set<ConfigurationPropertyName> keys, Set<String> expressions) {
    private static final Set<String> PROPERTY_CONDITIONS =
            Set.of("ConditionalOnProperty", "ConditionalOnBooleanProperty");

    public static Conditions of(ConfigurableApplicationContext context) {
        Conditions found = new Conditions(new HashSet<>(), new HashSet<>());
        // Only the report knows the beans that a condition has left out. A source is "class" or "class#method".
        ConditionEvaluationReport.get(context.getBeanFactory()).getConditionAndOutcomesBySource().keySet().stream()
                .map(source -> source.replaceFirst("#.*", ""))
                .filter(type -> !type.startsWith("org.springframework.boot."))
                .distinct()
                .forEach(type -> Introspection.ifReadable(type, () -> found.addConditions(context, type)));
        return found;
    }

    /** Whether a start with the other values may have other beans. */
    boolean differ(PropertyValues one, PropertyValues other) {
        return one.differ(other, keys)
                || expressions.stream()
                        .anyMatch(text -> !Objects.equals(
                                one.text(text).value(), other.text(text).value()));
    }

    /** Whether every start has this bean. An imported class may depend on the conditions of its importer. */
    static boolean isCertain(ConfigurableListableBeanFactory factory, String name) {
        if (!(factory.getBeanDefinition(name) instanceof AnnotatedBeanDefinition definition)) {
            return false;
        }
        MethodMetadata method = definition.getFactoryMethodMetadata();
        String owner = definition.getFactoryBeanName();
        if (method != null) {
            return !method.isAnnotated(Conditional.class.getName()) && owner != null && isCertain(factory, owner);
        }
        // Spring names an imported bean after its whole class name.
        return !definition.getMetadata().isAnnotated(Conditional.class.getName())
                && !name.equals(definition.getMetadata().getClassName());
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
            expressions.add(annotation.getString("value"));
        } else if (PROPERTY_CONDITIONS.contains(kind)) {
            Stream.of("name", "value")
                    .flatMap(attribute -> Stream.of(annotation.getStringArray(attribute)))
                    .forEach(name -> keys.add(PropertyValues.name(annotation.getString("prefix"), name)));
        }
    }
}
