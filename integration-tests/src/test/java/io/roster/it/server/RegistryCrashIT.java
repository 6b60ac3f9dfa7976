// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.DiskImage;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.reference.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is left of ephemeral instances whose clients do not register again after a crash of the server. */
@Tag("server")
class RegistryCrashIT {
    private static final int INSTANCES = 200;

    /** Large, so that the journal soon outgrows the snapshot. */
    private static final String INSTANCE = """
            {service: {name: 'orders'}, instance: {ip: '127.0.0.9', port: %d, metadata: {version: '%d', filler: '%s',
             'preserved.heart.beat.timeout': '3600000', 'preserved.ip.delete.timeout': '3600000'}}}
            """;

    private final int port = RosterProcess.freePorts();
    private final Api api = new Api(port);

    /** The acknowledged version at each port. */
    private final Map<Integer, Integer> versions = new ConcurrentHashMap<>();

    private final AtomicInteger changes = new AtomicInteger();

    @TempDir
    private Path folder;

    @ParameterizedTest(name = "during a compaction: {0}")
    @ValueSource(booleans = {false, true})
    void acknowledgedRemovalsAndReplacementsSurviveAKill(boolean isDuringCompaction) throws Exception {
        String[] settings = {"--data-dir", folder.toString(), "--startup-grace", "0"};
        try (RosterProcess server = RosterProcess.startOn(port, settings)) {
            registerAll(folder);
            CompletableFuture<?> writer = CompletableFuture.runAsync(this::changeUntilFailure);
            await().atMost(Timeouts.PROCESS)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> changes.get() > INSTANCES / 2
                            && (!isDuringCompaction || Files.exists(folder.resolve("registry.snapshot.tmp"))));
            server.kill();
            assertThat(writer).failsWithin(Timeouts.PROCESS);
        }

        try (RosterProcess server = RosterProcess.startOn(port, settings)) {
            Map<Integer, Integer> listed = listed(server);
            // The last change may have taken effect without an acknowledgement.
            listed.remove(portOf(changes.get()));
            versions.remove(portOf(changes.get()));
            assertThat(listed).isEqualTo(versions);
        }
    }

    @Test
    void savedChangesSurviveAPowerFailure() throws Exception {
        DiskImage.assumePossible(folder);
        try (RosterProcess server = RosterProcess.startOn(port, DiskImage.ENVIRONMENT)) {
            registerAll(server.data());
            IntStream.rangeClosed(1, 20).forEach(this::change);
            awaitSaved(server.data());
            assertThat(Files.size(server.data().resolve("registry.journal"))).isGreaterThan(10_000);
            DiskImage.cutPower(List.of(server));
        }

        try (RosterProcess server = RosterProcess.startOn(port, DiskImage.ENVIRONMENT, "--startup-grace", "0")) {
            assertThat(listed(server)).isEqualTo(versions);
            Files.delete(DiskImage.file(server));
        }
    }

    private void registerAll(Path data) {
        IntStream.rangeClosed(1, INSTANCES).forEach(each -> register(each, 0));
        awaitSaved(data);
    }

    /** Registers one more instance. Once the files have it, a save of all earlier changes has begun. */
    private void awaitSaved(Path data) {
        int last = Collections.max(versions.keySet()) + 1;
        register(last, 0);
        await().atMost(Timeouts.PROCESS)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> (Files.readString(data.resolve("registry.journal"), ISO_8859_1)
                                + Files.readString(data.resolve("registry.snapshot"), ISO_8859_1))
                        .contains("127.0.0.9:" + last + "#true"));
        RosterProcess.awaitSavedState(data);
    }

    private void changeUntilFailure() {
        IntStream.generate(changes::incrementAndGet).forEach(this::change);
    }

    /** Removes every tenth instance, and replaces the others. */
    private void change(int number) {
        int instance = portOf(number);
        if (instance % 10 != 0) {
            register(instance, number);
        } else if (versions.containsKey(instance)) {
            api.call(
                    "Registry/DeregisterInstance",
                    "{service: {name: 'orders'}, instance: {ip: '127.0.0.9', port: %d}}".formatted(instance));
            versions.remove(instance);
        }
    }

    private static int portOf(int change) {
        return 1 + change % INSTANCES;
    }

    private void register(int instance, int version) {
        api.call("Registry/RegisterInstance", INSTANCE.formatted(instance, version, "x".repeat(800)));
        versions.put(instance, version);
    }

    private static Map<Integer, Integer> listed(RosterProcess server) {
        Map<Integer, Integer> listed = new HashMap<>();
        try (RosterClient client = server.client().build()) {
            client.getAllInstances("orders")
                    .forEach(each -> listed.put(
                            each.port(), Integer.valueOf(each.metadata().getOrDefault("version", ""))));
        }
        return listed;
    }
}
