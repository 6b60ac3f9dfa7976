// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.ConfigHistoryRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.RolloutClient;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Table;
import io.roster.server.text.Durations;
import io.roster.server.text.RolloutText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Describes rollouts for people. Stateless. */
final class RolloutDescription {

    private RolloutDescription() {}

    /** The progress or the outcome in one line. It asks the server only for the revision that a rollback restored. */
    static String summary(Rollout rollout, Connection server) {
        return isRolledBack(rollout)
                ? "Rolled back" + restored(rollout, server) + ": " + rollout.getReason() + '.'
                : summary(rollout);
    }

    /** The same without that revision. */
    static String summary(Rollout rollout) {
        if (rollout.getState() == Rollout.State.STATE_FINISHED) {
            return promoted(rollout);
        }
        if (rollout.getOutcome() == Rollout.Outcome.OUTCOME_SUPERSEDED) {
            return "Superseded: the configuration was published, rolled back or deleted during the rollout.";
        }
        return isRolledBack(rollout) ? "Rolled back: " + rollout.getReason() + '.' : progress(rollout);
    }

    /** What was not tested comes first. */
    private static String promoted(Rollout rollout) {
        String reason = rollout.getReason();
        return rollout.getCodedReason().getCode().equals(RolloutText.UNTESTED_FIRST.name())
                ? Character.toUpperCase(reason.charAt(0)) + reason.substring(1) + ". Published for all listeners."
                : "Published for all listeners: " + reason + '.';
    }

    static boolean isRolledBack(Rollout rollout) {
        return rollout.getState() == Rollout.State.STATE_WITHDRAWN
                && rollout.getOutcome() != Rollout.Outcome.OUTCOME_SUPERSEDED;
    }

    /** Empty if the history cannot be read or lacks the version. The outcome must be printed in any case. */
    private static String restored(Rollout rollout, Connection server) {
        try {
            ConfigHistoryRequest request =
                    ConfigHistoryRequest.newBuilder().setKey(rollout.getKey()).build();
            return server.configs().history(request).getVersionsList().stream()
                    .filter(each -> each.getGray().isEmpty() && each.getRevision() < rollout.getRevision())
                    .findFirst()
                    .filter(each -> !each.getRemoved())
                    .map(each -> " to revision " + each.getRevision())
                    .orElse("");
        } catch (StatusRuntimeException unreadable) {
            return "";
        }
    }

    private static String progress(Rollout rollout) {
        return rollout.getPercent() + " %: " + rollout.getReached() + " of "
                + DeliveryText.listeners(rollout.getPrograms()) + " reached" + reports(rollout) + ", healthy for "
                + Table.duration(rollout.getHealthyMs()) + " of the required " + Table.duration(rollout.getStepMs())
                + (rollout.getReason().isEmpty() ? "" : "; " + rollout.getReason())
                + (rollout.getUntested().isEmpty() ? "" : "; " + rollout.getUntested());
    }

    private static String reports(Rollout rollout) {
        List<String> parts = new ArrayList<>();
        DeliveryText.add(parts, rollout.getApplied(), "applied it");
        DeliveryText.add(
                parts,
                rollout.getReached() - rollout.getApplied() - rollout.getNeedsRestart(),
                "received it without reporting");
        DeliveryText.add(parts, rollout.getNeedsRestart(), "may need a restart");
        return parts.isEmpty() ? "" : " (" + String.join(", ", parts) + ')';
    }

    static String state(Rollout rollout) {
        if (rollout.getState() != Rollout.State.STATE_RUNNING) {
            return Table.words(rollout.getOutcome());
        }
        return rollout.getPaused() ? "paused" : "running";
    }

    /** Prints the criteria that were given. */
    static void printCriteria(Rollout rollout, PrintWriter out) {
        if (!rollout.getFailIf().isEmpty()) {
            out.println(
                    "Fails if: " + Table.printable(rollout.getFailIf().strip().replaceAll("\\s*\\R\\s*", " ")));
        }
        if (rollout.getRequireStart()) {
            out.println("Startup test: on, for values that may need a restart.");
        }
        if (rollout.getDeadlineMs() != 0) {
            out.println("Deadline of each step: " + Durations.canonical(rollout.getDeadlineMs()));
        }
    }

    /** Prints the chosen, failed and excluded clients, if there are any. */
    static void printClients(Rollout rollout, PrintWriter out) {
        Table table = new Table("CLIENT", "USER", "NAMESPACE", "APP", "ADDRESS", "STATE", "DETAIL");
        rollout.getChosenList().forEach(client -> add(table, client, "chosen", ""));
        rollout.getFailuresList()
                .forEach(failure ->
                        add(table, failure.getClient(), Table.words(failure.getKind()), failure.getDetail()));
        rollout.getExclusionsList()
                .forEach(each -> table.row(each.getClient(), each.getUser(), "", each.getApp(), "", "excluded", ""));
        if (rollout.getChosenCount() + rollout.getFailuresCount() + rollout.getExclusionsCount() > 0) {
            table.print(out);
        }
    }

    private static void add(Table table, RolloutClient client, String state, String detail) {
        table.row(
                client.getId(),
                client.getUser(),
                client.getNamespace(),
                client.getApp(),
                client.getInstance().isEmpty() ? client.getAddress() : client.getInstance(),
                state,
                detail);
    }
}
