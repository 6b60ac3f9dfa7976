// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A series of keys, of which all clients use one at a time. The next one follows when a key has had enough writes. So
 * clients compete, and lagging members lack whole keys. Thread: any; the monitor guards all fields.
 */
final class Keys {

    /** The history of a configuration must have all its versions, and has at most 100. */
    private static final int MAX_WRITES = 60;

    /** Each one can double the checker's time. */
    private static final int MAX_UNKNOWN_OUTCOMES = 6;

    private final List<String> all;
    private int present;
    private int writes;
    private int unknownOutcomes;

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

    /** Counts a write of the present key, or of the next one. Returns false if the last key has had enough. */
    synchronized boolean takeWrite() {
        if (writes >= MAX_WRITES || unknownOutcomes >= MAX_UNKNOWN_OUTCOMES) {
            if (present == all.size() - 1) {
                return false;
            }
            present++;
            writes = 0;
            unknownOutcomes = 0;
        }
        writes++;
        return true;
    }

    synchronized void onUnknownOutcome(String key) {
        if (key.equals(present())) {
            unknownOutcomes++;
        }
    }
}
