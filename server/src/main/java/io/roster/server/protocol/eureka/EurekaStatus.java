// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The states of an instance in Eureka. Consumers call only instances that are {@link #UP}. */
enum EurekaStatus {
    UP,
    DOWN,
    STARTING,
    OUT_OF_SERVICE,
    UNKNOWN;

    /** Eureka reads any other word as {@link #UNKNOWN}. */
    static EurekaStatus of(@Nullable String word) {
        return Stream.of(values())
                .filter(each -> each.name().equalsIgnoreCase(word))
                .findFirst()
                .orElse(UNKNOWN);
    }

    /** Whether consumers of other protocols may see the instance. Not even the protection threshold lists the others. */
    boolean isEnabled() {
        return this != STARTING && this != OUT_OF_SERVICE;
    }

    boolean isHealthy() {
        return this == UP || this == OUT_OF_SERVICE;
    }

    /** As in Eureka, an override does not hide that an instance has reported itself as not ready. */
    EurekaStatus overriddenBy(EurekaStatus override) {
        return isHealthy() ? override : this;
    }
}
