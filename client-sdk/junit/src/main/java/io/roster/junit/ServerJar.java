// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.junit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** The server's jar, loaded once and apart from the test, so that their libraries do not meet. Thread: any. */
final class ServerJar {

    private static final Function<Map<String, String>, AutoCloseable> SERVERS = load();

    private ServerJar() {}

    /** Starts a server with these settings. */
    static AutoCloseable start(Map<String, String> settings) {
        Thread caller = Thread.currentThread();
        ClassLoader ofTest = caller.getContextClassLoader();
        // The threads of the server inherit it.
        caller.setContextClassLoader(SERVERS.getClass().getClassLoader());
        try {
            return SERVERS.apply(settings);
        } finally {
            caller.setContextClassLoader(ofTest);
        }
    }

    @SuppressWarnings("unchecked") // The class is in this jar.
    private static Function<Map<String, String>, AutoCloseable> load() {
        try (InputStream packed = Objects.requireNonNull(ServerJar.class.getResourceAsStream("roster-server.jar"))) {
            Path jar = Files.createTempFile("roster-server", ".jar");
            jar.toFile().deleteOnExit();
            Files.copy(packed, jar, StandardCopyOption.REPLACE_EXISTING);
            ClassLoader loader =
                    new URLClassLoader(new URL[] {jar.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
            return (Function<Map<String, String>, AutoCloseable>)
                    loader.loadClass("io.roster.server.cli.EmbeddedServers")
                            .getConstructor()
                            .newInstance();
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        } catch (ReflectiveOperationException damaged) {
            throw new LinkageError(
                    "Cannot load the Roster server, because its jar inside roster-junit is damaged."
                            + " Download roster-junit again.",
                    damaged);
        }
    }
}
