// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.storage.format.FormatVersions;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** The log of a server that keeps no durable data. It applies each command at once; the saved state has their effect. Thread: any. */
final class MemoryLog implements CommandLog {

    private final Applier applier;

    /** Guarded by this. */
    private long index;

    MemoryLog(Applier applier) {
        this.applier = applier;
    }

    @Override
    public synchronized CompletableFuture<Void> append(byte[] command) {
        try {
            return applier.apply(++index, command).thenRun(() -> {});
        } catch (IOException unreadable) {
            return CompletableFuture.failedFuture(unreadable);
        }
    }

    @Override
    public CompletableFuture<Void> transferLead(String server) {
        return CompletableFuture.failedFuture(new IOException("no other server has this log"));
    }

    @Override
    public DurableLogView view() {
        return DurableLogView.CLOSED;
    }

    /** No other server applies these commands. */
    @Override
    public int clusterVersion() {
        return FormatVersions.KNOWN.newest();
    }

    @Override
    public boolean isUsable() {
        return true;
    }

    @Override
    public void close() {}
}
