// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The states of an instance in Eureka. Consumers call only instances that are {@link #UP}. */
public enum EurekaStatus {
    UP,
    DOWN,
    STARTING,
    OUT_OF_SERVICE,
    UNKNOWN;

    /** Eureka reads any other word as {@link #UNKNOWN}. */
    public static EurekaStatus of(@Nullable String word) {
        return Stream.of(values())
                .filter(each -> each.name().equalsIgnoreCase(word))
                .findFirst()
                .orElse(UNKNOWN);
    }

    /** Whether consumers of other protocols may see the instance. Not even the protection threshold lists the others. */
    public boolean isEnabled() {
        return this != STARTING && this != OUT_OF_SERVICE;
    }

    boolean isHealthy() {
        return this == UP || this == OUT_OF_SERVICE;
    }

    /** As in Eureka, an override does not hide that an instance has reported itself as not ready. */
    EurekaStatus overriddenBy(@Nullable EurekaStatus override) {
        return override != null && isHealthy() ? override : this;
    }
}
