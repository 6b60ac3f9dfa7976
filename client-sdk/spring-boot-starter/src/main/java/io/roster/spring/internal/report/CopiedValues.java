// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.report;

import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.refresh.BeanProperty;
import io.roster.spring.internal.refresh.BindingChecks;
import io.roster.spring.internal.refresh.Introspection;
import io.roster.spring.internal.refresh.PropertiesBeans;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ClassUtils;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import org.springframework.util.StringUtils;

/**
 * Finds the properties that singletons take from a properties bean while they are created, as in
 * {@code new Client(properties.getUrl())}. It reads the bytecode of their constructors, init methods and factory
 * methods. A lambda is a method of its own, so what it reads later does not count. Not thread-safe.
 */
final class CopiedValues {
    private final ConfigurableListableBeanFactory factory;

    /** By the name that the class of a properties bean has in bytecode. */
    private final MultiValueMap<String, String> prefixes = new LinkedMultiValueMap<>();

    private final Set<ConfigurationPropertyName> copied = new HashSet<>();

    /** A call of a method, or a read of a field, for which the name is empty. */
    private record Use(String owner, String name, String property) {}

    private CopiedValues(ConfigurableListableBeanFactory factory) {
        this.factory = factory;
    }

    static Set<ConfigurationPropertyName> of(ConfigurableListableBeanFactory factory) {
        CopiedValues search = new CopiedValues(factory);
        Set<String> sources = new HashSet<>();
        for (String name : factory.getBeanDefinitionNames()) {
            ConfigurationProperties annotation =
                    factory.findAnnotationOnBean(name, ConfigurationProperties.class, false);
            Class<?> type = factory.getType(name, false);
            if (annotation != null && type != null && !type.getName().startsWith("org.springframework.")) {
                search.prefixes.add(internalName(ClassUtils.getUserClass(type)), annotation.prefix());
                sources.add(name);
            }
        }
        Set<String> users = new HashSet<>(sources);
        sources.forEach(name -> users.addAll(List.of(factory.getDependentBeans(name))));
        for (String name : factory.getBeanDefinitionNames()) {
            if (BindingChecks.isPlainSingleton(factory, name)
                    && !sources.contains(name)
                    && (users.contains(name)
                            || users.contains(factory.getBeanDefinition(name).getFactoryBeanName()))) {
                Introspection.ifReadable(name, () -> search.addSingleton(name));
            }
        }
        return search.copied;
    }

    private void addSingleton(String name) {
        if (factory.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition) {
            Method creator = definition.getResolvedFactoryMethod();
            if (creator != null) {
                addMethods(creator.getDeclaringClass(), Set.of(creator.getName()));
            }
            Set<String> methods = new HashSet<>(Set.of("<init>", "afterPropertiesSet"));
            definition.getExternallyManagedInitMethods().forEach(init -> methods.add(StringUtils.unqualify(init)));
            definition.getExternallyManagedConfigMembers().stream()
                    .filter(Method.class::isInstance)
                    .forEach(injected -> methods.add(injected.getName()));
            Object instance = PropertiesBeans.target(Objects.requireNonNull(factory.getSingleton(name)));
            addMethods(ClassUtils.getUserClass(instance), methods);
        }
    }

    /** Also follows their calls within the class. */
    private void addMethods(Class<?> type, Set<String> first) {
        MultiValueMap<String, Use> uses = usesByMethod(type);
        Set<String> seen = new HashSet<>(first);
        Deque<String> open = new ArrayDeque<>(first);
        while (!open.isEmpty()) {
            for (Use use : uses.getOrDefault(open.pop(), List.of())) {
                prefixes.getOrDefault(use.owner(), List.of())
                        .forEach(prefix -> copied.add(PropertyValues.name(prefix, use.property())));
                if (use.owner().equals(internalName(type)) && seen.add(use.name())) {
                    open.push(use.name());
                }
            }
        }
    }

    /** Empty for a generated class. */
    private static MultiValueMap<String, Use> usesByMethod(Class<?> type) {
        MultiValueMap<String, Use> uses = new LinkedMultiValueMap<>();
        ClassVisitor methods = new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                return new Uses(use -> uses.add(name, use));
            }
        };
        try (InputStream bytecode = type.getResourceAsStream("/" + internalName(type) + ".class")) {
            if (bytecode != null) {
                new ClassReader(bytecode).accept(methods, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return uses;
    }

    private static String internalName(Class<?> type) {
        return ClassUtils.convertClassNameToResourcePath(type.getName());
    }

    private static final class Uses extends MethodVisitor {
        private final Consumer<Use> onUse;

        Uses(Consumer<Use> onUse) {
            super(SpringAsmInfo.ASM_VERSION);
            this.onUse = onUse;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            onUse.accept(new Use(owner, name, BeanProperty.propertyOf(name)));
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (opcode == Opcodes.GETFIELD) {
                onUse.accept(new Use(owner, "", name));
            }
        }
    }
}
