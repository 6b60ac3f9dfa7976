// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.StoredCommand;
import java.util.function.Supplier;

/**
 * Follows the entries that this server applies, including those that it reads again when the log is opened. Its methods
 * run on the threads of the log, which waits for them.
 */
public interface LogListener {

    LogListener NONE = new LogListener() {};

    /** The log is about to be read into this empty data. Readers see the former data until {@link #onOpened}. */
    default void onOpening(DurableData next) {}

    /** The data that is being read has got the snapshot at this index. */
    default void onSnapshotRead(long index) {}

    /** The log has been read, and its data becomes visible. */
    default void onOpened() {}

    /** The snapshot of another member replaces the present data, without the commands that lead to it. */
    default void onReplaced(DurableData next, long index) {}

    /** Applies a command by calling {@code effect} exactly once. So a listener can read the data before and after it. */
    default <T> T apply(long index, StoredCommand command, Supplier<T> effect) {
        return effect.get();
    }

    /** A snapshot is about to be written. The entries before it may never be read again. */
    default void beforeSnapshot() {}
}
