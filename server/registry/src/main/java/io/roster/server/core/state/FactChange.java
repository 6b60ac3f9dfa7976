// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.Budget;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceSettings;
import org.jspecify.annotations.Nullable;

/** One change of the {@link ServiceFacts}, with what it has replaced. Immutable. */
public sealed interface FactChange {
    /** The memory of a change without what it refers to. */
    int BYTES = 56;

    /** The wall clock of the loop. */
    long atMs();

    /** The first revision of the list that reflects it. */
    long revision();

    /** Its memory, by estimate. */
    int bytes();

    /**
     * A change of one instance.
     *
     * @param before null if it was not registered
     * @param clientId the client of its registration; empty if it is not known
     */
    record OfInstance(
            long atMs,
            long revision,
            InstanceKey key,
            @Nullable InstanceFacts before,
            ChangeReason reason,
            String clientId,
            String app)
            implements FactChange {
        @Override
        public int bytes() {
            if (before == null) {
                return BYTES;
            }
            InstanceOverride override = before.override();
            EurekaFields eureka = before.instance().eureka();
            return 4 * BYTES
                    + (int) Budget.bytes(before.instance().metadata())
                    + (eureka == null ? 0 : Character.BYTES * eureka.length())
                    + (override == null || override.metadata() == null ? 0 : (int) Budget.bytes(override.metadata()));
        }
    }

    /** A change of the settings. */
    record OfSettings(long atMs, long revision, ServiceSettings before) implements FactChange {
        @Override
        public int bytes() {
            return (int) (4 * BYTES + MemoryLimits.of(before));
        }
    }
}
