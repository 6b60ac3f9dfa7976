// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A series of keys, of which all clients use one at a time. The next one follows when a key has had enough writes. So
 * clients compete, and lagging members lack whole keys. Thread: any; the monitor guards all fields.
 */
final class Keys {

    /** The history of a configuration must have all its versions, and has at most 100. */
    private static final int MAX_WRITES = 60;

    /**
     * A write is open until its outcome is known, which may be never. Each open write can double the checker's time, and
     * a slow cluster has many at once.
     */
    private static final int MAX_OPEN_WRITES = 10;

    private final List<String> all;
    private int present;
    private int writes;
    private int openWrites;

    Keys(String prefix, int count) {
        all = IntStream.range(0, count).mapToObj(i -> prefix + '-' + i).toList();
    }

    List<String> all() {
        return all;
    }

    synchronized List<String> used() {
        return all.subList(0, present + 1);
    }

    synchronized String present() {
        return all.get(present);
    }

    /** Returns the key of a new write, or null if the last key has had enough. */
    synchronized @Nullable String beginWrite() {
        if (writes >= MAX_WRITES || openWrites >= MAX_OPEN_WRITES) {
            if (present == all.size() - 1) {
                return null;
            }
            present++;
            writes = 0;
            openWrites = 0;
        }
        writes++;
        openWrites++;
        return present();
    }

    /** The outcome of a write is known. */
    synchronized void endWrite(String key) {
        if (key.equals(present())) {
            openWrites--;
        }
    }
}
