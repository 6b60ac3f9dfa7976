// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import com.google.common.collect.Maps;
import io.roster.proto.v1.InstanceCheck;
import io.roster.server.core.model.Health;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.ServicePast;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Finds when the states of instances began, on the wall clock; 0 means unknown. A member records a change when it learns
 * of it, which is too late after a restart or a network partition. So a recorded time counts only if this server has made
 * the change, or if the server that runs the health check agrees. Immutable.
 */
final class StateStarts {

    /** How much later than the checking server a connected member records a result. */
    private static final long REPLICATION_MS = 2_000;

    private final ServicePast past;
    private final Map<InstanceKey, InstanceFacts> present;
    private final boolean isStandalone;
    private final long wallClockMs;

    StateStarts(ServicePast past, boolean isStandalone, long wallClockMs) {
        this.past = past;
        this.present = Maps.uniqueIndex(past.present(), InstanceFacts::key);
        this.isStandalone = isStandalone;
        this.wallClockMs = wallClockMs;
    }

    long ago(long elapsedMs) {
        return wallClockMs - elapsedMs;
    }

    /** When the instance became healthy or unhealthy, whichever it is now. */
    long ofHealth(ClaimView claim, InstanceCheck check) {
        boolean isHealthy = claim.health().isHealthy();
        long recordedMs = recorded(claim, facts -> isHealthy(facts) == isHealthy);
        if (isOwn(claim)) {
            return recordedMs;
        }
        boolean isConfirmed = check.hasLastResult() && Math.abs(ago(check.getSinceMs()) - recordedMs) <= REPLICATION_MS;
        return isConfirmed ? recordedMs : 0;
    }

    /** A state that the client has registered. */
    long ofRegistration(ClaimView claim, Predicate<InstanceFacts> state) {
        return isOwn(claim) ? recorded(claim, state) : 0;
    }

    /** A state from an override. The Raft log has no time for it, and a member may apply the log late. */
    long ofOverride(ClaimView claim, Predicate<InstanceFacts> state) {
        return isStandalone ? recorded(claim, state) : 0;
    }

    long ofSlowStart(ClaimView claim) {
        InstanceFacts facts = present.get(claim.registration().instance().key());
        return facts != null && isOwn(claim) ? facts.inTrafficSinceMs() : 0;
    }

    private boolean isOwn(ClaimView claim) {
        Registration registration = claim.registration();
        return isStandalone
                || !(registration.isRemote() || registration.instance().isPersistent());
    }

    private long recorded(ClaimView claim, Predicate<InstanceFacts> state) {
        InstanceFacts facts = present.get(claim.registration().instance().key());
        return facts != null && claim.isNewest() ? past.enteredAtMs(facts, state) : 0;
    }

    private static boolean isHealthy(InstanceFacts facts) {
        return Health.of(facts.instance().isHealthy(), facts.isTimedOut(), facts.isFailing())
                .isHealthy();
    }
}
