// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A container that loads the SDK three times, uses it with TLS, and then counts the class loaders that stay. Arguments:
 * the SDK's jar, a server and the CA file.
 */
final class RedeployingProgram {

    private RedeployingProgram() {}

    public static void main(String[] arguments) throws Exception {
        List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            loaders.add(deploy(Path.of(arguments[0]), arguments[1], Path.of(arguments[2])));
        }
        // Java 17 keeps the last record class that was compared (JDK-8078641).
        loaders.remove(loaders.size() - 1);
        // gRPC ends its threads some seconds after their last use.
        for (int i = 0; i < 100 && loaders.stream().anyMatch(each -> each.get() != null); i++) {
            Thread.sleep(500);
            System.gc();
        }
        System.out.println(
                "kept: " + loaders.stream().filter(each -> each.get() != null).count());
    }

    private static WeakReference<ClassLoader> deploy(Path jar, String server, Path authority) throws Exception {
        // It stays open, because gRPC still loads classes when it ends its threads.
        ClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
        Class<?> type = loader.loadClass("io.roster.client.RosterClient");
        Object builder = type.getMethod("builder").invoke(null);
        builder.getClass().getMethod("servers", String[].class).invoke(builder, (Object) new String[] {server});
        builder.getClass().getMethod("tls", Path.class).invoke(builder, authority);
        try (AutoCloseable client =
                (AutoCloseable) builder.getClass().getMethod("build").invoke(builder)) {
            type.getMethod("getAllInstances", String.class).invoke(client, "orders");
        }
        return new WeakReference<>(loader);
    }
}
