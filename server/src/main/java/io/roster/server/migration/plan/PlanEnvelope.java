// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.plan;

import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.v1.MoveFinding;
import io.roster.proto.v1.MoveStatus;

/**
 * The form of a plan on disk. After a downgrade, release 0.3 would ignore {@code
 * read_only} and write to the source. So a read-only plan is wrapped in a failed check, which that version cannot start.
 * Stateless.
 */
final class PlanEnvelope {

    private PlanEnvelope() {}

    static MovePlan wrap(MovePlan plan) {
        if (!plan.getReadOnly()) {
            return plan;
        }
        MovePlan.Builder envelope = MovePlan.newBuilder()
                .setId(plan.getId())
                .setVersion(plan.getVersion())
                .setFinishedId(plan.getFinishedId())
                .setSinceMs(plan.getSinceMs())
                .setState(MoveStatus.State.STATE_CHECKED)
                .setWrapped(plan);
        envelope.getCheckBuilder()
                .addFindings(Findings.of(
                        MoveFinding.Kind.KIND_PROBLEM,
                        "this server",
                        "it is too old for the read-only migration; upgrade it"));
        return envelope.build();
    }

    /** Release 0.3 may have raised the version of the envelope. */
    static MovePlan unwrap(MovePlan plan) {
        return plan.hasWrapped()
                ? plan.getWrapped().toBuilder().setVersion(plan.getVersion()).build()
                : plan;
    }
}
