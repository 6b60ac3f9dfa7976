// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredNamespace;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.format.UnusableRecordsException;
import io.roster.server.storage.raft.CommandLog;
import io.roster.server.storage.raft.DiskCapacity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Keeps the commands of a log as texts. Thread: any. */
final class Commands implements CommandLog.Applier {

    private final List<String> all = new ArrayList<>();
    private final Map<Long, String> byIndex = new TreeMap<>();
    private boolean isLoaded;
    private volatile boolean isUnreadable;

    /** No snapshot can be written from now on, as after damage to a content that only the last one had. */
    void breakSnapshots() {
        isUnreadable = true;
    }

    /** The commands that have taken effect, in their order. */
    synchronized List<String> all() {
        return List.copyOf(all);
    }

    /** Loses a command, as a server does that has skipped it. */
    synchronized void lose(String command) {
        all.remove(command);
    }

    /** The commands that were applied one by one, by their places in the log. */
    synchronized Map<Long, String> byIndex() {
        return Map.copyOf(byIndex);
    }

    /** Whether they include those of a snapshot. */
    synchronized boolean isLoaded() {
        return isLoaded;
    }

    @Override
    public synchronized CompletableFuture<?> apply(long index, byte[] command) {
        String text = new String(command, StandardCharsets.UTF_8);
        all.add(text);
        byIndex.put(index, text);
        return CompletableFuture.completedFuture(null);
    }

    /** Only texts are commands. */
    @Override
    public void check(byte[] command) throws IOException {
        if (command[0] < ' ') {
            throw new IOException("it is no text");
        }
    }

    /** A command that begins with {@code new} needs version 9. */
    @Override
    public int version(byte[] command) {
        return new String(command, StandardCharsets.UTF_8).startsWith("new") ? 9 : 1;
    }

    @Override
    public synchronized long digest() {
        return all.hashCode();
    }

    /** Each command is saved as the name of a namespace. */
    @Override
    public CommandLog.Snapshot snapshot() {
        if (isUnreadable) {
            return file -> {
                throw new IOException("a content is damaged");
            };
        }
        List<String> present = all();
        return file -> new RecordFile(file)
                .write(present.stream()
                        .map(command -> Record.newBuilder()
                                .setNamespace(StoredNamespace.newBuilder().setName(command))
                                .build())
                        .iterator());
    }

    @Override
    public synchronized void load(Path file) throws IOException {
        all.clear();
        isLoaded = true;
        try {
            new RecordFile(file).read(record -> all.add(record.getNamespace().getName()));
        } catch (UnusableRecordsException unusable) {
            throw new IOException(unusable);
        }
    }

    @Override
    public void checkWritten(byte[] command) throws IOException {
        check(command);
    }

    @Override
    public DiskCapacity diskCapacity() {
        return new DiskCapacity(1L << 30, 2L << 30);
    }
}
