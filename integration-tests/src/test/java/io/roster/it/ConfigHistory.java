// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The writes and reads of one configuration, and the reads that were wrong. One writer makes numbered writes, one after
 * the other. A read must return content that was written, and no earlier write than the last one that was acknowledged
 * before the read began; {@link LateWrites} names the only exception. Thread: any; all fields are guarded by this.
 */
final class ConfigHistory {

    /** Whether a write without a response may take effect after a later write. */
    enum LateWrites {
        /** A standalone server writes in the order in which the requests arrive. */
        IMPOSSIBLE,
        /**
         * One member may still forward it while another one acknowledges the next write. It takes effect only once, so
         * after a read has returned it, each write that begins later replaces it for good.
         */
        POSSIBLE
    }

    private final String id;
    private final LateWrites lateWrites;
    private final Map<String, Integer> writesByContent = new HashMap<>();
    private final Set<Integer> acknowledged = new HashSet<>();

    /** For each write that a read has returned: the last write that had begun when the first such read ended. */
    private final Map<Integer, Integer> lastBegunWhenSeen = new HashMap<>();

    private final List<String> violations = new ArrayList<>();
    private int lastBegun;
    private int lastAcknowledged;
    private int reads;

    ConfigHistory(String id, LateWrites lateWrites) {
        this.id = id;
        this.lateWrites = lateWrites;
    }

    String id() {
        return id;
    }

    /** Returns the content of the next write, which no other write or configuration has. Call it before the request. */
    synchronized String beginWrite() {
        String content = id + '=' + ++lastBegun;
        writesByContent.put(content, lastBegun);
        return content;
    }

    /** The write that has begun last was acknowledged. */
    synchronized void onAcknowledged() {
        lastAcknowledged = lastBegun;
        acknowledged.add(lastBegun);
    }

    /** The number of the last acknowledged write, or 0. */
    synchronized int lastAcknowledged() {
        return lastAcknowledged;
    }

    /**
     * Checks the result of a read.
     *
     * @param acknowledgedBefore {@link #lastAcknowledged} before the request
     * @param content null if the server does not have the configuration
     */
    synchronized void onRead(int server, int acknowledgedBefore, @Nullable String content) {
        reads++;
        String problem = problem(acknowledgedBefore, content);
        if (problem != null) {
            violations.add("server %d returned %s for %s after write %d was acknowledged: %s"
                    .formatted(server, content, id, acknowledgedBefore, problem));
        }
    }

    synchronized int acknowledgements() {
        return acknowledged.size();
    }

    synchronized int reads() {
        return reads;
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    private @Nullable String problem(int acknowledgedBefore, @Nullable String content) {
        if (content == null) {
            return acknowledgedBefore == 0 ? null : "the configuration is missing";
        }
        Integer write = writesByContent.get(content);
        if (write == null) {
            return "nobody wrote this content";
        }
        int lastBegunThen = lastBegunWhenSeen.computeIfAbsent(write, unused -> lastBegun);
        if (write >= acknowledgedBefore) {
            return null;
        }
        if (acknowledged.contains(write) || lateWrites == LateWrites.IMPOSSIBLE) {
            return "the content is older";
        }
        return acknowledgedBefore > lastBegunThen ? "this write had taken effect before, and was replaced" : null;
    }
}
