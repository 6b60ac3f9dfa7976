// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * Explains the errors of gRPC jars that do not work together. The client does not compare versions in advance, because
 * some mixtures work. Any thread.
 */
final class GrpcJars {
    private static final String MODULE = "Automatic-Module-Name";

    private GrpcJars() {}

    /** The missing class, method or field among the causes of a failure; null if there is none. */
    static @Nullable LinkageError incompatibility(Throwable failure) {
        return ConnectionError.causes(failure).stream()
                .filter(each -> each instanceof IncompatibleClassChangeError || each instanceof NoClassDefFoundError)
                .map(LinkageError.class::cast)
                .findFirst()
                .orElse(null);
    }

    /** Says what has happened and what to do. It reads the manifests of the class path. */
    static String explain(LinkageError error) {
        Map<String, Set<String>> modules = modulesByVersion();
        return "gRPC cannot run with the jars on the class path: " + error
                + (modules.isEmpty() ? "" : ". Their versions are " + modules)
                + ". Give all io.grpc jars the same version by importing io.grpc:grpc-bom, or use roster-client-shaded";
    }

    private static Map<String, Set<String>> modulesByVersion() {
        Map<String, Set<String>> modules = new TreeMap<>();
        try {
            for (URL url : Collections.list(GrpcJars.class.getClassLoader().getResources(JarFile.MANIFEST_NAME))) {
                try (InputStream in = url.openStream()) {
                    Attributes jar = new Manifest(in).getMainAttributes();
                    String module = jar.getValue(MODULE);
                    String version = jar.getValue(Attributes.Name.IMPLEMENTATION_VERSION);
                    if (module != null && version != null && module.startsWith(ManagedChannel.class.getPackageName())) {
                        modules.computeIfAbsent(version, first -> new TreeSet<>())
                                .add(module);
                    }
                }
            }
        } catch (IOException unreadable) {
            return Map.of();
        }
        return modules;
    }
}
