// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The starter of the build, with the libraries of a Spring Boot application. Used by one thread. */
final class Starter implements AutoCloseable {

    private static final String SPRING = "org.springframework.boot.context.properties.";

    private final URLClassLoader classes;

    /** @param boot the major version of Spring Boot */
    Starter(int boot) throws IOException {
        List<URL> jars = new ArrayList<>();
        for (Path jar : libraries(boot)) {
            jars.add(jar.toUri().toURL());
        }
        classes = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** The starter itself comes first. */
    static List<Path> libraries(int boot) throws IOException {
        try (Stream<Path> jars =
                Files.list(Build.file("integration-tests/src/test/starter-program/" + boot + "/target/dependency"))) {
            return Stream.concat(Stream.of(Build.starter()), jars).toList();
        }
    }

    /** The settings that differ from the defaults with one property, given as {@code name=value}. */
    Set<String> effectOf(String property) throws ReflectiveOperationException {
        Set<String> changed = settings(List.of(property));
        changed.removeAll(settings(List.of()));
        return changed;
    }

    /** All settings of the starter, as Spring binds them from these properties. */
    Set<String> settings(List<String> properties) throws ReflectiveOperationException {
        Map<String, String> values = properties.stream()
                .map(property -> property.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        Object source = classes.loadClass(SPRING + "source.MapConfigurationPropertySource")
                .getConstructor(Map.class)
                .newInstance(values);
        Class<?> binder = classes.loadClass(SPRING + "bind.Binder");
        Method bind = classes.loadClass("io.roster.spring.internal.setup.RosterProperties")
                .getDeclaredMethod("of", binder);
        bind.setAccessible(true);
        Set<String> settings = new TreeSet<>();
        collect(
                "roster",
                bind.invoke(null, binder.getConstructor(Iterable.class).newInstance(List.of(source))),
                settings);
        return settings;
    }

    private static void collect(String name, @Nullable Object value, Set<String> settings)
            throws ReflectiveOperationException {
        if (value instanceof Record group) {
            for (RecordComponent component : group.getClass().getRecordComponents()) {
                Method accessor = component.getAccessor();
                accessor.setAccessible(true);
                collect(name + '.' + component.getName(), accessor.invoke(group), settings);
            }
        } else {
            settings.add(name + '=' + String.valueOf(value).replace(' ', '_'));
        }
    }

    @Override
    public void close() throws IOException {
        classes.close();
    }
}
