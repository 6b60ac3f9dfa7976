// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

import java.util.function.BooleanSupplier;

/** Skips health checks while an operator has switched them off for the whole server. */
public record HealthCheckEnableInterceptor(BooleanSupplier enabled) implements HealthCheckInterceptor {

    @Override
    public InterceptResult intercept(HealthCheckTask task) {
        return enabled.getAsBoolean() ? InterceptResult.RUN : InterceptResult.skip("health checks are switched off");
    }
}
