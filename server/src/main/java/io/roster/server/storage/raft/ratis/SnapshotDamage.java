// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.files.PrivateFiles;
import io.roster.server.outcome.Problem;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.format.UnusableRecordsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds and remembers damage in this server's own snapshot. Thread: any; only {@link #check} waits for the disk. */
final class SnapshotDamage {

    private static final Logger log = LoggerFactory.getLogger(SnapshotDamage.class);

    /** The file is replaced within moments, but an operator should learn of the disk that has damaged it. */
    private static final long SHOWN_NS = TimeUnit.HOURS.toNanos(1);

    private volatile @Nullable Finding last;

    private record Finding(SnapshotInfo snapshot, String reason, long atNs) {}

    /** @param isLatest whether the server still needs the snapshot. One that was replaced may be gone. */
    void check(SnapshotInfo snapshot, BooleanSupplier isLatest) throws IOException {
        Path file = snapshot.getFiles().get(0).getPath();
        try {
            new RecordFile(file).check();
        } catch (IOException unusable) {
            // An interrupt ends the read when the leader steps down.
            if (!isLatest.getAsBoolean() || Thread.currentThread().isInterrupted()) {
                throw unusable;
            }
            String cause = unusable instanceof UnusableRecordsException
                    ? unusable.getMessage()
                    : PrivateFiles.problem(unusable);
            String reason = file + " was damaged (" + cause + ")";
            log.error("this server's Raft snapshot {}. It writes a new one; check its disk", reason);
            last = new Finding(snapshot, reason, System.nanoTime());
        }
    }

    boolean isIn(SnapshotInfo snapshot) {
        Finding finding = last;
        return finding != null && finding.snapshot().equals(snapshot);
    }

    Stream<Problem> problems() {
        Finding finding = last;
        return Problem.Kind.RAFT_SNAPSHOT.because(
                finding != null && System.nanoTime() - finding.atNs() < SHOWN_NS ? finding.reason() : "",
                "check its disk; it replaces the snapshot by itself");
    }
}
