// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.core.state.Registration;
import io.roster.server.health.heartbeat.HealthCheckInterceptor;
import io.roster.server.health.heartbeat.HealthCheckTask;
import io.roster.server.health.heartbeat.InterceptResult;

/** Skips the checks that another server of the cluster runs. */
record ResponsibleServerInterceptor(CheckPeers peers) implements HealthCheckInterceptor {

    /** If no member repeats a failure for this many intervals, this server checks the instance itself. */
    private static final int SPARE_INTERVALS = 3;

    @Override
    public InterceptResult intercept(HealthCheckTask task) {
        if (!(task instanceof ProbeTask probe)) {
            return InterceptResult.RUN;
        }
        Registration claim = probe.instance().claim();
        if (!claim.instance().isPersistent()) {
            return claim.isRemote() ? InterceptResult.skip("its client's server checks it") : InterceptResult.RUN;
        }
        String responsible = peers.responsible(probe.target().service, probe.target().key);
        boolean isInDoubt = claim.isFailing()
                && probe.nowMs() - probe.target().sharedMs
                        > SPARE_INTERVALS * probe.target().check().intervalMs();
        // The first result of another member may arrive before this one has the instance.
        return responsible.isEmpty() || isInDoubt || probe.target().awaitsFirstPass
                ? InterceptResult.RUN
                : InterceptResult.skip("server " + responsible + " checks it");
    }
}
