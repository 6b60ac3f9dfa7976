// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.operator;

import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.v1.MoveFinding;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.MoveStatusOrBuilder;
import io.roster.server.admin.api.Sentences;
import io.roster.server.migration.plan.SharedPlan;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import java.util.List;

/** Names the next safe step of a migration, for the commands, the API and the console. Stateless. */
final class NextStep {

    private NextStep() {}

    /** @param isReachable whether the source is known to respond */
    static MoveStatus addTo(MoveStatus.Builder status, SharedPlan shared, boolean isReachable) {
        // Two datacenters stay synchronized, without a cut-over.
        boolean isReserve = shared.plan().getOptions().getReserve();
        Sentence step = switch (status.getState()) {
            case STATE_CHECKED -> afterCheck(status);
            case STATE_RUNNING ->
                isReserve && !status.getReadOnly()
                        ? Sentence.EMPTY
                        : whileRunning(status, shared).of();
            case STATE_FINISHED -> MigrationText.NEXT_KEEP_APART.of();
            case STATE_CHECKING, STATE_UNSPECIFIED, UNRECOGNIZED -> Sentence.EMPTY;
        };
        Sentences.set(step, status::setNextStep, status::setCodedNextStep);
        if (status.getState() == MoveStatus.State.STATE_RUNNING && isReachable && !isReserve) {
            Sentences.set(
                    MigrationText.SOURCE_STILL_REACHABLE.of(), status::setFinishWarning, status::setCodedFinishWarning);
        }
        return status.build();
    }

    /** @param last the status on which the decision to finish was based */
    static MoveStatus afterFinish(MoveStatus last, MoveStatus finished) {
        MoveStatus.Builder status = finished.toBuilder();
        if (CutOver.isRollback(last.getSending())) {
            // These are about the overrides that stay in Roster, which no application uses any more.
            status.clearNotes();
        }
        // The finish has removed the replicas that were kept for a switch.
        last.getNotesList().stream()
                .filter(each -> !each.getCodedText().getCode().equals(MigrationText.MAY_BE_SWITCHING.name()))
                .forEach(status::addNotes);
        boolean isCounted = last.getClientsThereUnknown().isEmpty()
                && last.getClientsHereUnknown().isEmpty();
        MigrationText step = MigrationText.NEXT_KEEP_APART;
        if (last.getSourceStopped()) {
            step = MigrationText.NEXT_KEEP_SOURCE_STOPPED;
        } else if (isCounted && last.getClientsHere() == 0 && last.getClientsThere() > 0) {
            step = MigrationText.NEXT_RETIRE_ROSTER;
        } else if (isCounted && last.getClientsThere() == 0 && last.getClientsHere() > 0) {
            step = MigrationText.NEXT_RETIRE_SOURCE;
        }
        Sentences.set(step.of(), status::setNextStep, status::setCodedNextStep);
        Sentences.set(
                Sentences.decode(last.getFinishWarning(), last.getCodedFinishWarning()),
                status::setFinishWarning,
                status::setCodedFinishWarning);
        return status.build();
    }

    private static Sentence afterCheck(MoveStatusOrBuilder status) {
        List<MoveFinding.Kind> kinds = status.getCheck().getFindingsList().stream()
                .map(MoveFinding::getKind)
                .toList();
        if (kinds.contains(MoveFinding.Kind.KIND_PROBLEM)) {
            return MigrationText.NEXT_FIX_PROBLEMS.of();
        }
        MigrationText step =
                status.getSource().startsWith("roster:") ? MigrationText.NEXT_START_OR_PAIR : MigrationText.NEXT_START;
        return step.of((status.getReadOnly() ? " --read-only" : "")
                + (kinds.contains(MoveFinding.Kind.KIND_CONFLICT) ? " --conflicts theirs|ours|newest" : ""));
    }

    private static MigrationText whileRunning(MoveStatusOrBuilder status, SharedPlan shared) {
        if (status.getSourceStopped() && status.getSourceCanStop()) {
            return MigrationText.NEXT_FINISH;
        } else if (status.getSourceStopped()) {
            return shared.hadAllData() ? MigrationText.NEXT_AWAIT_INSTANCES : MigrationText.NEXT_RESTORE_SOURCE;
        } else if (status.getSending().getRunning() || !status.getProblem().isEmpty()) {
            return MigrationText.NEXT_WAIT;
        } else if (CutOver.isRollback(status.getSending()) && status.getClientsHere() > 0) {
            return MigrationText.NEXT_COMPLETE_ROLLBACK;
        } else if (!status.hasEqualMs() && status.getDifferencesCount() == 0) {
            return MigrationText.NEXT_WAIT;
        } else if (status.getReadOnly()) {
            return whileReadOnly(status, shared);
        } else if (!status.hasEqualMs()) {
            return MigrationText.NEXT_RESOLVE_DIFFERENCES;
        }
        return whileEqual(status, shared.plan());
    }

    private static MigrationText whileReadOnly(MoveStatusOrBuilder status, SharedPlan shared) {
        MovePlan plan = shared.plan();
        if (!plan.getSource().getSource().startsWith("nacos:")) {
            return MigrationText.NEXT_ENABLE_WRITES;
        } else if (!shared.hadAllData()) {
            return MigrationText.NEXT_RESOLVE_OR_ENABLE_WRITES;
        } else if (status.hasEqualMs()) {
            return plan.getSource().getNamespacesCount() == 0
                    ? MigrationText.NEXT_SWITCH_ADDRESS
                    : MigrationText.NEXT_SWITCH_SOME;
        }
        return status.getNamespacesList().stream().anyMatch(each -> each.getInstancesHere() > 0)
                ? MigrationText.NEXT_COMPLETE_SWITCH
                : MigrationText.NEXT_RESOLVE_OR_ENABLE_WRITES;
    }

    private static MigrationText whileEqual(MoveStatusOrBuilder status, MovePlan plan) {
        if (!status.getClientsHereUnknown().isEmpty()) {
            return MigrationText.NEXT_WAIT;
        } else if (CutOver.isRollback(status.getSending()) && status.getClientsHere() == 0) {
            return MigrationText.NEXT_REMOVE_ROSTER;
        } else if (!status.getClientsThereUnknown().isEmpty()
                || (status.getClientsThere() == 0 && !status.getUsageUnknown().isEmpty())) {
            return MigrationText.NEXT_CHECK_CLIENTS;
        } else if (status.getClientsThere() == 0) {
            return status.getSourceCanStop() ? MigrationText.NEXT_REMOVE_SOURCE : MigrationText.NEXT_WAIT;
        } else if ((!plan.hasSending() || plan.getSending().getPartial()) && plan.getExpectedUntilMs() == 0) {
            return MigrationText.NEXT_REDEPLOY;
        }
        return status.getRemainingClientsList().stream()
                        .anyMatch(each -> each.getReason().isEmpty())
                ? MigrationText.NEXT_CUT_OVER
                : MigrationText.NEXT_SWITCH_OTHERS;
    }
}
