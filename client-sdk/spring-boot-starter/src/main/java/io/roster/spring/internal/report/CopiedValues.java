// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.report;

import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.refresh.BeanProperty;
import io.roster.spring.internal.refresh.Introspection;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
 * Finds the properties that an application has probably copied from its properties beans, as in
 * {@code new Client(properties.getUrl())}. The rule: a property counts if the code of the startup can reach a read of it.
 * That code begins with the {@link StartupMethods} of the singletons, and goes on through all calls, lambdas and method
 * references within the {@link OwnClasses}. Used once, by one thread.
 */
final class CopiedValues {

    /** A bean's name and one of its members, as in {@code #{@orders.discount}}. */
    private static final Pattern MEMBER_IN_EXPRESSION = Pattern.compile("(?:'([^']+)'|(\\w+))\\??\\.(\\w+)");

    /** Compilers and constructors pass objects to these, which read nothing. */
    private static final Pattern NULL_CHECK = Pattern.compile("(?i)no[nt]Null");

    private final ConfigurableListableBeanFactory factory;
    private final OwnClasses own;

    /** The properties beans, by the names of the types through which own code can read them. */
    private final MultiValueMap<String, Source> sources = new LinkedMultiValueMap<>();

    private final Map<Class<?>, MultiValueMap<String, Instruction>> bytecode = new HashMap<>();
    private final Set<Call> seen = new HashSet<>();
    private final Deque<Call> open = new ArrayDeque<>();
    private final Set<ConfigurationPropertyName> copied = new HashSet<>();

    private record Call(String owner, String method) {}

    /** @param foreignTypes its supertypes that the application has not written, such as {@code Object} */
    private record Source(String prefix, Set<String> foreignTypes) {}

    private CopiedValues(ConfigurableListableBeanFactory factory, OwnClasses own) {
        this.factory = factory;
        this.own = own;
    }

    /** @param texts those in the annotations of the singletons */
    static Set<ConfigurationPropertyName> of(
            ConfigurableListableBeanFactory factory, Collection<String> applicationPackages, Set<String> texts) {
        Map<String, String> prefixes = new HashMap<>();
        for (String name : factory.getBeanDefinitionNames()) {
            ConfigurationProperties annotation =
                    factory.findAnnotationOnBean(name, ConfigurationProperties.class, false);
            if (annotation != null
                    && !OwnClasses.isOfFramework(typeOf(factory, name).getName())) {
                prefixes.put(name, annotation.prefix());
            }
        }
        CopiedValues search =
                new CopiedValues(factory, new OwnClasses(factory, applicationPackages, prefixes.keySet()));
        prefixes.forEach((name, prefix) -> search.addSource(typeOf(factory, name), prefix));
        search.own
                .singletons()
                .forEach((name, type) -> Introspection.ifReadable(
                        name, () -> search.addSingleton(name, type, prefixes.containsKey(name))));
        texts.stream().filter(text -> text.contains("#{")).forEach(search::addExpression);
        while (!search.open.isEmpty()) {
            Call call = search.open.pop();
            Introspection.ifReadable(call.owner(), () -> search.follow(call));
        }
        return search.copied;
    }

    private static Class<?> typeOf(ConfigurableListableBeanFactory factory, String name) {
        Class<?> type = factory.getType(name, false);
        return type == null ? Object.class : ClassUtils.getUserClass(type);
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

    /** A refresh repeats the creation of a properties bean, as far as its values go. */
    private void addSingleton(String name, Class<?> type, boolean isSource) {
        if (!isSource) {
            own.creator(name).ifPresent(method -> addCall(method.getDeclaringClass(), method.getName()));
            StartupMethods.ofCreation(factory.getMergedBeanDefinition(name)).forEach(method -> addCall(type, method));
        } else if (own.includes(type.getName())) {
            addCallbacks(type);
        }
    }

    private void addExpression(String text) {
        Matcher member = MEMBER_IN_EXPRESSION.matcher(text.replaceAll("\\$\\{[^}]*}", ""));
        while (member.find()) {
            String bean = member.group(member.group(1) == null ? 2 : 1);
            String property = StringUtils.capitalize(member.group(3));
            if (factory.containsBeanDefinition(bean)) {
                Stream.of(member.group(3), "get" + property, "is" + property)
                        .forEach(method -> read(List.of(Instruction.call(typeOf(factory, bean), method))));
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
                    && !NULL_CHECK.matcher(call.member()).find()) {
                copied.add(PropertyValues.name(source.prefix()));
            }
        }
    }
}
