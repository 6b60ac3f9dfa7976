// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.health.heartbeat.HealthCheckInterceptor;
import io.roster.server.health.heartbeat.HealthCheckTask;
import io.roster.server.health.heartbeat.InterceptResult;

/** Skips the checks of instances to which the server must not connect. */
record AllowedAddressInterceptor(CheckedNetworks networks) implements HealthCheckInterceptor {

    private static final InterceptResult FORBIDDEN = InterceptResult.skip(
            "not checked, because --checked-networks does not allow the server to connect to this address");

    @Override
    public InterceptResult intercept(HealthCheckTask task) {
        return task instanceof ProbeTask probe
                        && !networks.allows(probe.target().key.ip())
                ? FORBIDDEN
                : InterceptResult.RUN;
    }
}
