// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Says whether this JVM has what a server needs. It uses no class that the JVM may lack. Stateless; thread: any. */
public final class JvmCheck {

    /** Without these, a server cannot start or cannot publish. A runtime that was made with jlink may lack them. */
    private static final List<String> MODULES = List.of("java.logging", "java.net.http", "java.xml", "jdk.management");

    /** With the first, the server limits the memory for parsing a request. OpenJ9 does not register it. */
    private static final Set<String> BEANS =
            Set.of("com.sun.management.ThreadMXBean", "com.sun.management.HotSpotDiagnosticMXBean");

    private JvmCheck() {}

    /** Why no server can run in this JVM, as a sentence for the user. */
    public static Optional<String> problem() {
        String missing = MODULES.stream()
                .filter(name -> ModuleLayer.boot().findModule(name).isEmpty())
                .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            return Optional.of("This Java runtime lacks modules that Roster needs (" + missing
                    + "): add them, or set JAVA_HOME to a complete JDK or JRE.");
        }
        Set<String> beans = ManagementFactory.getPlatformManagementInterfaces().stream()
                .map(Class::getName)
                .collect(Collectors.toSet());
        return problemOf(System.getProperty("java.vm.name", "this JVM"), beans);
    }

    static Optional<String> problemOf(String jvm, Set<String> beans) {
        return beans.containsAll(BEANS)
                ? Optional.empty()
                : Optional.of("Roster cannot run on " + jvm
                        + ": set JAVA_HOME to a JDK or JRE with the HotSpot JVM, such as Eclipse Temurin.");
    }
}
