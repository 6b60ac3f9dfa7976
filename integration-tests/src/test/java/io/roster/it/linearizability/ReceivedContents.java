// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import static io.roster.it.linearizability.Effect.ABSENT;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one listener has received, and the rule for it: it may skip versions, but never gets an older one, nor one that
 * nobody has written yet. A deletion is a version too. Thread: any; the monitor guards the contents.
 */
final class ReceivedContents {

    private final String listener;
    private final Map<String, List<Received>> byKey = new HashMap<>();

    /** @param writtenUs when its write began */
    record Version(String content, long writtenUs) {}

    private record Received(String content, long atUs, String source) {
        @Override
        public String toString() {
            return "%s from %s at %d ms"
                    .formatted(content.equals(ABSENT) ? "a deletion" : content, source, atUs / 1_000);
        }
    }

    ReceivedContents(String listener) {
        this.listener = listener;
    }

    synchronized void add(String key, String content, long atUs, String source) {
        if (!content.equals(latest(key))) {
            byKey.computeIfAbsent(key, first -> new ArrayList<>()).add(new Received(content, atUs, source));
        }
    }

    synchronized String latest(String key) {
        List<Received> all = byKey.get(key);
        return all == null ? ABSENT : all.get(all.size() - 1).content();
    }

    synchronized int count() {
        return byKey.values().stream().mapToInt(List::size).sum();
    }

    /** @param versions all versions of the key, the oldest first */
    synchronized Optional<String> violation(String key, List<Version> versions) {
        int next = 0;
        String before = "nothing";
        for (Received received : byKey.getOrDefault(key, List.of())) {
            while (next < versions.size() && !isSource(versions.get(next), received)) {
                next++;
            }
            if (next++ == versions.size()) {
                return Optional.of("%s got for %s %s, after %s. No later version has that content."
                        .formatted(listener, key, received, before));
            }
            before = received.toString();
        }
        return Optional.empty();
    }

    private static boolean isSource(Version version, Received received) {
        return version.content().equals(received.content()) && version.writtenUs() <= received.atUs();
    }

    @Override
    public String toString() {
        return listener;
    }
}
