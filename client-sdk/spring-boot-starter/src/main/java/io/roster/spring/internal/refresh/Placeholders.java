// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Parameter;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The placeholders in the annotations of one bean, which Spring resolves when it creates the bean.
 *
 * @param texts the attributes that have placeholders or expressions
 * @param values the fields and parameters with {@code @Value}, and their texts
 */
public record Placeholders(Set<String> texts, Map<DependencyDescriptor, String> values) {

    public static Placeholders of(ConfigurableListableBeanFactory factory, String name) {
        Placeholders found = new Placeholders(new HashSet<>(), new LinkedHashMap<>());
        Introspection.ifReadable(name, () -> found.addBean(factory, name));
        return found;
    }

    private void addBean(ConfigurableListableBeanFactory factory, String name) {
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
        ReflectionUtils.doWithFields(type, field -> add(field, () -> new DependencyDescriptor(field, true)));
        Stream.of(type.getDeclaredConstructors()).forEach(this::addParameters);
        ReflectionUtils.doWithMethods(type, method -> {
            addTexts(method);
            if (method.getParameterCount() == 1) {
                add(method, () -> parameter(method, 0));
            }
            // The parameters of other methods, such as request handlers, are resolved for each call.
            if (method.isAnnotationPresent(Autowired.class)) {
                addParameters(method);
            }
        });
    }

    private void addParameters(Executable executable) {
        Parameter[] parameters = executable.getParameters();
        IntStream.range(0, parameters.length).forEach(i -> add(parameters[i], () -> parameter(executable, i)));
    }

    private static DependencyDescriptor parameter(Executable executable, int index) {
        return new DependencyDescriptor(MethodParameter.forExecutable(executable, index), true);
    }

    private void add(AnnotatedElement element, Supplier<DependencyDescriptor> target) {
        addTexts(element);
        Value value = element.getAnnotation(Value.class);
        if (value != null) {
            values.put(target.get(), value.value());
        }
    }

    private void addTexts(AnnotatedElement element) {
        MergedAnnotations.from(element).stream()
                .flatMap(annotation -> annotation.asMap(MergedAnnotation.Adapt.CLASS_TO_STRING).values().stream())
                .flatMap(value -> value instanceof String[] several ? Stream.of(several) : Stream.of(value))
                .forEach(value -> {
                    if (value instanceof String text && (text.contains("${") || text.contains("#{"))) {
                        texts.add(text);
                    }
                });
    }
}
