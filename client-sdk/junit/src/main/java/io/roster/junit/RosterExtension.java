// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that runs a real, empty Roster server in the test's JVM, on free ports of 127.0.0.1. In a static
 * field, one server serves all tests of the class. In an instance field, each test gets its own server. The data is in
 * a temporary directory, which is deleted when the server stops. Thread-safe.
 *
 * <p>Startup grace and self-preservation are off, so that they do not delay removals, and the SDK asks the server
 * each time that it chooses an instance. So a test sees each change at once. Unless the system property
 * {@code roster.cache.enabled} is set, the extension sets it to false, which turns off the starter's local cache.
 *
 * <pre><code>
 * &#64;RegisterExtension
 * static final RosterExtension roster = new RosterExtension();
 *
 * RosterClient client = RosterClient.connect(roster.address());
 * </code></pre>
 */
public final class RosterExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {

    /** Below the ports that systems give to outgoing connections. Nacos clients need a second one, 1,000 above. */
    private static final int FIRST_PORT = 20_000;

    private static final int LAST_PORT = 31_000;
    private static final int ATTEMPTS = 20;

    /** The {@link #owner} of the shared server; no test has this id. */
    private static final String WHOLE_RUN = "all tests";

    /** Guarded by the class. It is static like Spring's cache of contexts, which it must outlive. */
    private static @Nullable RosterExtension shared;

    /** A test sees each change at once, also the loss of most instances. */
    private final Map<String, String> settings = new HashMap<>(
            Map.of("durable", "true", "startup-grace", "0", "shutdown-grace", "100", "self-preservation-share", "1"));

    /** Guarded by this, like the other fields. */
    private @Nullable Server server;

    /** The class or the test with which the server ends. */
    private @Nullable String owner;

    private record Server(AutoCloseable running, int port, Path data) {}

    /**
     * Sets a server setting, and returns this extension. The server validates the setting when it starts.
     *
     * @param key the name of the server's option without the leading dashes, such as {@code users}
     * @param value the value, which is converted with {@code toString()}
     * @throws IllegalStateException if the server has already started
     */
    public synchronized RosterExtension with(String key, Object value) {
        if (server != null) {
            throw new IllegalStateException("Cannot set " + key
                    + ", because the server has already started. Call with() where you create the extension.");
        }
        settings.put(key, value.toString());
        return this;
    }

    /**
     * Returns the JVM-wide extension, whose server runs until the JVM exits. Use it for Spring contexts that several
     * test classes share. The first call starts the server and sets the system property {@code roster.server}, early
     * enough for {@code spring.config.import}.
     *
     * @throws IllegalStateException if the shared server runs with other settings
     */
    public RosterExtension shared() {
        synchronized (RosterExtension.class) {
            if (shared == null) {
                runUntilExit();
                shared = this;
            } else if (!shared.settings.equals(settings)) {
                throw new IllegalStateException(
                        "The shared server is already running with other settings. Use the same settings"
                                + " in every call of shared(), for example in a common base class.");
            }
            return shared;
        }
    }

    /** The server is never closed: Spring's shutdown hook still deregisters instances there. */
    private synchronized void runUntilExit() {
        System.setProperty("roster.server", address());
        owner = WHOLE_RUN;
        Path data = Objects.requireNonNull(server).data();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                delete(data);
            } catch (IOException | UncheckedIOException inUse) {
                System.err.println("cannot delete " + data + ": " + inUse);
            }
        }));
    }

    /**
     * Returns the server's address for Roster and Nacos clients, such as {@code 127.0.0.1:24512}. If the server is not
     * running, this starts it and blocks until it is ready.
     */
    public String address() {
        return "127.0.0.1:" + port();
    }

    /** Returns the server's main port. If the server is not running, this starts it and blocks until it is ready. */
    public synchronized int port() {
        if (server == null) {
            server = start();
        }
        return server.port();
    }

    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        if (owner == null) {
            owner = context.getUniqueId();
        }
        port();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        beforeAll(context);
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        afterAll(context);
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) throws Exception {
        Server ended = server;
        if (ended != null && context.getUniqueId().equals(owner)) {
            server = null;
            owner = null;
            ended.running().close();
            delete(ended.data());
        }
    }

    private Server start() {
        // Otherwise the Spring Boot starter would leave files in the home directory for each random port.
        System.getProperties().putIfAbsent("roster.cache.enabled", "false");
        try {
            Path data = Files.createTempDirectory("roster-data");
            try {
                return start(data);
            } catch (RuntimeException failure) {
                delete(data);
                throw failure;
            }
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }

    private Server start(Path data) {
        Map<String, String> all = new HashMap<>(settings);
        all.putIfAbsent("data-dir", data.toString());
        for (int attempt = 1; ; attempt++) {
            String free = Integer.toString(ThreadLocalRandom.current().nextInt(FIRST_PORT, LAST_PORT));
            String port = settings.getOrDefault("port", free);
            all.put("port", port);
            try {
                return new Server(ServerJar.start(all), Integer.parseInt(port), data);
            } catch (UncheckedIOException failure) {
                // Fixed text: the server reports a port in use with these words.
                if (attempt == ATTEMPTS || !String.valueOf(failure.getMessage()).startsWith("cannot listen on")) {
                    throw failure;
                }
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
