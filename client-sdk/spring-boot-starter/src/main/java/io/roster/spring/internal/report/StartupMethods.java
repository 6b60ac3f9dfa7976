// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.report;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.StringUtils;

/** Names the methods that Spring or a library probably calls while the application starts. Stateless; thread: any. */
final class StartupMethods {

    static final String CONSTRUCTOR = "<init>";

    /** By their names, because most of these types belong to optional libraries. */
    private static final Pattern CALLBACK_TYPES = Pattern.compile(
            "Configur|Customizer|Registrar|Initializer|InitializingSingleton|Runner|Lifecycle|PostProcessor|FactoryBean");

    /** Such as those of servlets and filters, and of tasks. */
    private static final Pattern CALLBACK_METHODS = Pattern.compile("init.*|.*Initialized|onStartup|run|call");

    private static final Pattern STARTUP_EVENTS =
            Pattern.compile("(Application(Started|Ready)|Context(Refreshed|Started)|WebServerInitialized)Event");

    private StartupMethods() {}

    /** The constructors, and the methods that inject into a bean or initialize it. */
    static Set<String> ofCreation(BeanDefinition merged) {
        Set<String> names = new HashSet<>(Set.of(CONSTRUCTOR, "afterPropertiesSet", "setApplicationContext"));
        if (merged instanceof RootBeanDefinition definition) {
            names.addAll(List.of(Objects.requireNonNullElse(definition.getInitMethodNames(), new String[0])));
            definition.getExternallyManagedInitMethods().forEach(init -> names.add(StringUtils.unqualify(init)));
            definition.getExternallyManagedConfigMembers().stream()
                    .filter(Method.class::isInstance)
                    .forEach(injected -> names.add(injected.getName()));
        }
        return names;
    }

    /**
     * The callbacks of configurers, runners, tasks and the like, the listeners of startup events, whatever a configuration class
     * implements for a library, and all methods of an anonymous class, which counts like a lambda.
     */
    static Set<String> callbacks(Class<?> type, OwnClasses own) {
        boolean isConfiguration = AnnotatedElementUtils.hasAnnotation(type, Configuration.class);
        Set<String> names = new HashSet<>();
        for (Class<?> each : OwnClasses.hierarchy(type)) {
            boolean isOwn = own.includes(each.getName());
            boolean hasOnlyCallbacks = isOwn
                    ? each.isAnonymousClass()
                    : !each.getName().startsWith("java.")
                            && (isConfiguration
                                    || CALLBACK_TYPES
                                            .matcher(each.getSimpleName())
                                            .find());
            for (Method method : each.getDeclaredMethods()) {
                if (hasOnlyCallbacks
                        || (isOwn
                                ? listensToStartup(method)
                                : CALLBACK_METHODS.matcher(method.getName()).matches())) {
                    names.add(method.getName());
                }
            }
        }
        // A refresh runs the init method of a properties bean again, and other beans have it in ofCreation.
        names.remove("afterPropertiesSet");
        return names;
    }

    private static boolean listensToStartup(Method method) {
        EventListener listener = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        return Stream.concat(
                        Stream.of(method.getParameterTypes()),
                        Stream.ofNullable(listener).flatMap(each -> Stream.of(each.classes())))
                .anyMatch(event -> STARTUP_EVENTS.matcher(event.getSimpleName()).find());
    }
}
