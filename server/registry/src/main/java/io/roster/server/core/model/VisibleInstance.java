// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * An instance as consumers see it at one moment.
 *
 * @param instance the instance, or null if consumers do not see it
 */
public record VisibleInstance(InstanceKey key, @Nullable Instance instance) {

    static final Comparator<VisibleInstance> BY_KEY = (a, b) -> a.key.compareTo(b.key);

    int count() {
        return instance == null ? 0 : 1;
    }

    int healthy() {
        return instance != null && instance.isHealthy() ? 1 : 0;
    }

    long digest() {
        return instance == null ? 0 : instance.digest();
    }
}
