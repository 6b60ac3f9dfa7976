// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.RolloutText;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;

/** The keys of the running rollouts, and their limit. One thread at a time changes it; any thread reads it. */
final class RunningRollouts {

    /** Any namespace may use these. Each rollout asks all members for its listeners with every check. */
    private static final int SHARED = 100;

    /** A namespace may run so many even if others have used up the shared ones. */
    private static final int PER_NAMESPACE = 5;

    private static final int MAX_RUNNING = 500;

    private final Set<ConfigKey> keys = new ConcurrentSkipListSet<>();

    /** The keys, sorted. */
    Stream<ConfigKey> keys() {
        return keys.stream();
    }

    boolean isEmpty() {
        return keys.isEmpty();
    }

    void update(ConfigEntry entry) {
        if (entry.isRollingOut()) {
            keys.add(entry.key());
        } else {
            keys.remove(entry.key());
        }
    }

    /** Throws RESOURCE_EXHAUSTED unless a namespace may start another rollout. */
    void checkRoom(String namespace) {
        long own = keys().filter(key -> key.namespace().equals(namespace)).count();
        int limit = own < PER_NAMESPACE ? MAX_RUNNING : SHARED;
        if (keys.size() >= limit) {
            throw RegistryException.exhausted("rollouts", limit, RolloutText.TOO_MANY_ROLLOUTS.of(own, namespace));
        }
    }

    void clear() {
        keys.clear();
    }
}
