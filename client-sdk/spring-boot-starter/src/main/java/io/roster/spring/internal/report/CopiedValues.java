// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.report;

import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.refresh.BeanProperty;
import io.roster.spring.internal.refresh.BindingChecks;
import io.roster.spring.internal.refresh.Introspection;
import io.roster.spring.internal.refresh.Placeholders;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ClassUtils;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import org.springframework.util.StringUtils;

/**
 * Finds the properties that an application has probably copied from its refreshed beans, as in
 * {@code new Client(properties.getUrl())}. The rule: a property counts if the code of the startup can reach a read of it.
 * That code begins with the {@link StartupMethods} of the beans, and goes on through all calls, lambdas and method
 * references within the {@link OwnClasses}. Used once, by one thread.
 */
final class CopiedValues {

    /** A bean's name and one of its members, as in {@code #{@orders.discount}}. */
    private static final Pattern MEMBER_IN_EXPRESSION = Pattern.compile("(?:'([^']+)'|(\\w+))\\??\\.(\\w+)");

    /** Null checks, logs and string concatenation take any object, but keep none of its values. */
    private static final Pattern HARMLESS_METHODS = Pattern.compile(
            "(?i:.*#.*no[nt]Null.*)|(java\\.lang\\.String.*|java\\.io\\.PrintStream|.*\\.Log(ger)?)#.*");

    private final ConfigurableListableBeanFactory factory;
    private final PropertyValues values;
    private final OwnClasses own;

    /** Those of the properties beans, by the names of the beans. */
    private final Map<String, String> prefixes = new HashMap<>();

    /** The names of the other beans in the refresh scope, by the names of their classes and superclasses. */
    private final MultiValueMap<String, String> scoped = new LinkedMultiValueMap<>();

    /** The properties beans, by the names of the types through which own code can read them. */
    private final MultiValueMap<String, Source> sources = new LinkedMultiValueMap<>();

    private final Map<Class<?>, MultiValueMap<String, Instruction>> bytecode = new HashMap<>();
    private final Set<Call> seen = new HashSet<>();
    private final Deque<Call> open = new ArrayDeque<>();
    private final Set<ConfigurationPropertyName> copied = new HashSet<>();

    private record Call(String owner, String method) {}

    /** @param foreignTypes its supertypes that the application has not written, such as {@code Object} */
    private record Source(String prefix, Set<String> foreignTypes) {}

    /** @param values resolves placeholders */
    CopiedValues(
            ConfigurableListableBeanFactory factory, Collection<String> applicationPackages, PropertyValues values) {
        this.factory = factory;
        this.values = values;
        for (String name : factory.getBeanDefinitionNames()) {
            ConfigurationProperties annotation =
                    factory.findAnnotationOnBean(name, ConfigurationProperties.class, false);
            Class<?> type = factory.getType(name, false);
            if (annotation != null && type != null && !OwnClasses.isOfFramework(type.getName())) {
                prefixes.put(name, annotation.prefix());
            }
        }
        this.own = new OwnClasses(factory, applicationPackages, prefixes.keySet());
    }

    /** @param texts those in the annotations of the singletons */
    Set<ConfigurationPropertyName> find(Set<String> texts) {
        prefixes.forEach((name, prefix) -> addSource(own.typeOf(name), prefix));
        own.beans().forEach((name, type) -> Introspection.ifReadable(name, () -> addBean(name, type)));
        texts.stream().filter(text -> text.contains("#{")).forEach(this::addExpression);
        while (!open.isEmpty()) {
            Call call = open.pop();
            Introspection.ifReadable(call.owner(), () -> follow(call));
        }
        return copied;
    }

    private void addSource(Class<?> type, String prefix) {
        Source source = new Source(prefix, new HashSet<>());
        for (Class<?> each : OwnClasses.hierarchy(type)) {
            if (each == type || own.includes(each.getName())) {
                sources.add(each.getName(), source);
            } else {
                source.foreignTypes().add(each.getName());
            }
        }
    }

    /** A refresh repeats the creation of the beans that it refreshes, but none of their callbacks. */
    private void addBean(String name, Class<?> type) {
        boolean isScoped = BindingChecks.isRefreshScoped(factory, name);
        if (!isScoped && !prefixes.containsKey(name)) {
            addCreation(name);
        } else if (own.includes(type.getName())) {
            addCallbacks(type);
            if (!prefixes.containsKey(name)) {
                OwnClasses.hierarchy(type).stream()
                        .filter(each -> own.includes(each.getName()))
                        .forEach(each -> scoped.add(each.getName(), name));
            }
        }
    }

    private void addCreation(String bean) {
        own.creator(bean).ifPresent(method -> addCall(method.getDeclaringClass(), method.getName()));
        StartupMethods.ofCreation(factory.getMergedBeanDefinition(bean))
                .forEach(method -> addCall(own.typeOf(bean), method));
    }

    /** A field without {@code @Value} may have any value that the creation of its bean has got or read. */
    private void addScopedField(String bean, String field) {
        MultiValueMap<String, String> textsByField = new LinkedMultiValueMap<>();
        Placeholders.of(factory, bean)
                .values()
                .forEach((target, text) -> textsByField.add(
                        Optional.ofNullable(target.getField())
                                .map(Field::getName)
                                .orElse(""),
                        text));
        if (!textsByField.containsKey(field)) {
            addCreation(bean);
        }
        for (String text : textsByField.getOrDefault(textsByField.containsKey(field) ? field : "", List.of())) {
            copied.addAll(values.text(text).origins());
        }
    }

    private void addExpression(String text) {
        Matcher member = MEMBER_IN_EXPRESSION.matcher(text.replaceAll("\\$\\{[^}]*}", ""));
        while (member.find()) {
            String bean = member.group(member.group(1) == null ? 2 : 1);
            String property = StringUtils.capitalize(member.group(3));
            if (factory.containsBeanDefinition(bean)) {
                Stream.of(member.group(3), "get" + property, "is" + property)
                        .forEach(method -> read(List.of(Instruction.call(own.typeOf(bean), method))));
            }
        }
    }

    private void addCallbacks(Class<?> type) {
        StartupMethods.callbacks(type, own).forEach(method -> addCall(type, method));
    }

    private void addCall(Class<?> owner, String method) {
        add(new Call(owner.getName(), method));
    }

    private void add(Call call) {
        if (!seen.contains(call) && own.includes(call.owner())) {
            seen.add(call);
            open.push(call);
        }
    }

    private void follow(Call call) {
        Class<?> owner = ClassUtils.resolveClassName(call.owner(), factory.getBeanClassLoader());
        addCall(owner, "<clinit>");
        if (!call.method().equals(StartupMethods.CONSTRUCTOR)) {
            own.implementing(owner).forEach(type -> read(type, call.method()));
        } else if (!sources.containsKey(call.owner())) {
            read(owner, call.method());
            addCallbacks(owner);
        }
    }

    private void read(Class<?> type, String method) {
        read(bytecode.computeIfAbsent(type, Instruction::byMethod).getOrDefault(method, List.of()));
    }

    private void read(List<Instruction> method) {
        // The types of the properties beans that were loaded, and that no instruction has taken yet.
        Set<String> loaded = new HashSet<>();
        for (Instruction each : method) {
            if (each.kind() != Instruction.Kind.OTHER) {
                sources.getOrDefault(each.owner(), List.of())
                        .forEach(source -> copied.add(PropertyValues.name(source.prefix(), property(each))));
            }
            if (each.kind() == Instruction.Kind.FIELD_READ) {
                scoped.getOrDefault(each.owner(), List.of()).forEach(bean -> addScopedField(bean, each.member()));
            }
            loaded.remove(each.owner());
            each.arguments().forEach(loaded::remove);
            if (each.kind() == Instruction.Kind.CALL) {
                add(new Call(each.owner(), each.member()));
                loaded.forEach(type -> addIfPassedOn(type, each));
            }
            if (sources.containsKey(each.result())) {
                loaded.add(each.result());
            }
        }
    }

    private static String property(Instruction read) {
        return read.kind() == Instruction.Kind.CALL ? BeanProperty.propertyOf(read.member()) : read.member();
    }

    /** A method that takes the bean as a foreign type, as {@code BeanUtils.copyProperties} does, may read all of it. */
    private void addIfPassedOn(String type, Instruction call) {
        for (Source source : sources.getOrDefault(type, List.of())) {
            if (call.arguments().stream().anyMatch(source.foreignTypes()::contains)
                    && !HARMLESS_METHODS
                            .matcher(call.owner() + '#' + call.member())
                            .matches()) {
                copied.add(PropertyValues.name(source.prefix()));
            }
        }
    }
}
