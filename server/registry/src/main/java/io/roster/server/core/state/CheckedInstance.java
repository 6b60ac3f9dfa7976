// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceSettings;
import org.jspecify.annotations.Nullable;

/**
 * An instance that the server may have to check by connecting to it. Confined to the shard's loop.
 *
 * @param claim its newest registration
 * @param override its override, or null
 * @param settings those of its service
 */
public record CheckedInstance(Registration claim, @Nullable InstanceOverride override, ServiceSettings settings) {

    /** Whether the same health check applies to another one. */
    @SuppressWarnings("ReferenceEquality") // Fast; for equal objects the check is only read again.
    public boolean isCheckedLike(@Nullable CheckedInstance other) {
        return other != null
                && other.claim.instance() == claim.instance()
                && other.override == override
                && other.settings == settings;
    }

    /** The health check that applies to it. */
    public HealthCheck check() {
        return HealthCheck.of(settings, effective());
    }

    private Instance effective() {
        return override == null ? claim.instance() : override.applyTo(claim.instance());
    }

    /** Whether it counts as healthy as far as health checks decide. */
    public boolean isHealthy() {
        return !claim.isFailing()
                && (!claim.instance().isPersistent() || claim.instance().isHealthy());
    }
}
