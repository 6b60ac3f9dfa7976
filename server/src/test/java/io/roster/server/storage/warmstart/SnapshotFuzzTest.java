// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.roster.proto.storage.v1.Record;
import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Limits;
import io.roster.server.fixture.Mutations;
import io.roster.server.property.Property;
import io.roster.server.worker.Workers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Starts servers from random and mutated snapshot files, some of them with a valid checksum. The server restores or
 * refuses each file and then works.
 */
class SnapshotFuzzTest {

    private static final byte[] VALID_RECORDS = validRecords();
    private static final int MAX_CLAIMS = 10_000;
    private static Path folder = Path.of("");

    @BeforeAll
    static void makeFolder() throws IOException {
        folder = Files.createTempDirectory("roster-snapshots-");
    }

    @AfterAll
    static void removeFolder() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(folder);
    }

    private static byte[] validRecords() {
        RestartableServer server = new RestartableServer();
        var stream = server.stream("s1");
        server.registers(stream, "orders", Instance.of("10.0.0.1", 80));
        server.registers(stream, "bills", Instance.of("10.0.0.1", 81).withMetadata(Map.of("zone", "a")));
        server.registers("orders", Instance.of("10.0.0.2", 80));
        server.execute(new ConfigureService(RestartableServer.service("orders"), 0.5, true));
        server.execute(new SetOverride(
                RestartableServer.service("orders"),
                new InstanceKey("10.0.0.1", 80, "DEFAULT"),
                new InstanceOverride(false, 2.0, Map.of("a", "b")),
                SetOverride.Condition.ALWAYS));
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        server.records().forEachRemaining(record -> write(record, records));
        return records.toByteArray();
    }

    private static void write(Record record, ByteArrayOutputStream to) {
        try {
            record.writeDelimitedTo(to);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** A snapshot file with these records and a valid header and checksum. */
    private static byte[] fileOf(byte[] records) {
        byte[] head = ByteBuffer.allocate(20)
                .put(new byte[] {'R', 'O', 'S', 'T', 'E', 'R', '\r', '\n'})
                .putInt(1)
                .putLong(records.length)
                .array();
        CRC32C crc = new CRC32C();
        crc.update(records);
        crc.update(head);
        return ByteBuffer.allocate(24 + records.length)
                .put(head)
                .putInt((int) crc.getValue())
                .put(records)
                .array();
    }

    @Test
    void mutatedRecordsAreRestoredOrRefused() {
        Property.check(200, values -> {
            byte[] records = Mutations.of(values, List.of(VALID_RECORDS));
            values.count("restored", startFrom(fileOf(records)), 10);
        });
    }

    @Test
    void randomBytesAreNotRestored() {
        Property.check(50, values -> {
            byte[] records = values.bytes(200);
            assertThat(startFrom(fileOf(records))).isFalse();
        });
    }

    @Test
    void mutatedFilesAreRestoredOrRefused() {
        Property.check(50, values -> {
            byte[] file = Mutations.of(values, List.of(fileOf(VALID_RECORDS)));
            values.count("restored", startFrom(file), 5);
        });
    }

    /**
     * Starts a server from a file, checks that it works and that restored claims expire if their clients do not return.
     *
     * @return whether the server has restored any claims
     */
    private static boolean startFrom(byte[] file) throws IOException {
        Files.write(folder.resolve(SnapshotFile.NAME), file);
        RestartableServer server = new RestartableServer(
                Limits.DEFAULT,
                0,
                10_000,
                starting -> assertDoesNotThrow(() -> new SnapshotStore(
                                folder, starting.registry, () -> false, starting.commands, new Workers()))
                        .restore(starting.clients, starting.loop, Optional.empty()));
        long restored = server.registry.stats().claims();
        assertThat(restored).isLessThan(MAX_CLAIMS);
        server.registers(server.stream("new"), "work", Instance.of("10.0.0.9", 80));
        assertThat(server.list("work")).containsExactly("10.0.0.9");
        // A mutated setting may have switched the health checks of a service off. Then heartbeats may be missing for
        // ever.
        server.registry
                .names(null, null, null)
                .forEachRemaining(service -> server.execute(new ConfigureService(service, null, true)));
        server.loop.advance(RestartableServer.RETURN_MS + 120_000);
        assertThat(server.registry.stats().claims())
                .as("claims after the grace period")
                .isEqualTo(1);
        assertThat(new RestartableServer().restart().services()).isEmpty();
        return restored > 0;
    }
}
