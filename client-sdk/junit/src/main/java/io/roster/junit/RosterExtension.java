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
 * a temporary directory, which is deleted after the test or the class. To test an outage, call {@link #stop} and
 * {@link #restart}. Thread-safe.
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

    /** @param running null while the test has stopped it */
    private record Server(@Nullable AutoCloseable running, int port, Path data) {}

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
     * Returns the server's address for Roster and Nacos clients, such as {@code 127.0.0.1:24512}. The first call starts
     * the server and blocks until it is ready.
     */
    public String address() {
        return "127.0.0.1:" + port();
    }

    /** Returns the server's main port. The first call starts the server and blocks until it is ready. */
    public synchronized int port() {
        if (server == null) {
            server = start();
        }
        return server.port();
    }

    /**
     * Stops the server gracefully, so that its clients see an outage. It keeps its address and its data. Has no effect
     * if the server is not running. If a test leaves the server stopped, it is restarted before the next test.
     */
    public synchronized void stop() {
        Server present = server;
        AutoCloseable running = present == null ? null : present.running();
        if (present == null || running == null) {
            return;
        }
        server = new Server(null, present.port(), present.data());
        try {
            running.close();
        } catch (Exception failure) {
            throw new IllegalStateException("The server has not stopped cleanly: " + failure, failure);
        }
    }

    /**
     * Stops the server if it is running, starts it on the same ports with the same data, and blocks until it is ready.
     * Clients reconnect by themselves, which can take some seconds.
     *
     * @throws UncheckedIOException if another process has taken a port meanwhile
     */
    public synchronized void restart() {
        stop();
        server = server == null ? start() : start(server.data(), server.port());
    }

    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        if (owner == null) {
            owner = context.getUniqueId();
        }
        if (server == null || server.running() == null) {
            restart();
        }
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
            try {
                stop();
            } finally {
                server = null;
                owner = null;
            }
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
        for (int attempt = 1; ; attempt++) {
            String free = Integer.toString(ThreadLocalRandom.current().nextInt(FIRST_PORT, LAST_PORT));
            try {
                return start(data, Integer.parseInt(settings.getOrDefault("port", free)));
            } catch (UncheckedIOException failure) {
                // Fixed text: the server reports a port in use with these words.
                if (attempt == ATTEMPTS || !String.valueOf(failure.getMessage()).startsWith("cannot listen on")) {
                    throw failure;
                }
            }
        }
    }

    private Server start(Path data, int port) {
        Map<String, String> all = new HashMap<>(settings);
        all.putIfAbsent("data-dir", data.toString());
        all.put("port", Integer.toString(port));
        return new Server(ServerJar.start(all), port, data);
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
