// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.Propagation;
import io.roster.proto.v1.SubscriberProgress;
import io.roster.server.cli.command.common.Invocation;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import java.util.List;

/** Prints which subscribers have a list. */
final class PropagationText {

    private PropagationText() {}

    static void print(Propagation propagation, PrintWriter out) {
        out.println("Subscribers with the current instance list (revision " + propagation.getRevision() + "): "
                + (propagation.getSubscribers() - propagation.getBehind()) + " of " + propagation.getSubscribers()
                + (propagation.getProblem().isEmpty() ? "" : "; " + Table.printable(propagation.getProblem())));
        if (propagation.getProgressCount() == 0) {
            return;
        }
        Table table = new Table("CLIENT", "APP", "STATE", "BEHIND", "SERVER", "ADDRESS");
        for (SubscriberProgress each : propagation.getProgressList()) {
            table.row(
                    each.getClientId(),
                    each.getApp(),
                    state(each.getState()),
                    each.getBehindMs() == 0 ? "-" : Table.duration(each.getBehindMs()),
                    each.getServer().isEmpty() ? "-" : each.getServer(),
                    each.getAddress());
        }
        table.print(out);
    }

    static void warnOfLost(List<String> members, Invocation invocation) {
        for (String member : members) {
            invocation.warn("server " + member + " is considered lost, so its subscribers are not counted."
                    + " If it still runs, they may have an older list");
        }
    }

    private static String state(SubscriberProgress.State state) {
        return switch (state) {
            case STATE_CONFIRMED -> "confirmed";
            case STATE_SENT -> "sent (this client cannot confirm)";
            case STATE_UNCONFIRMED -> "sent, not confirmed yet";
            case STATE_SLOW -> "not sent (slow consumer)";
            case STATE_STARTUP_GRACE -> "waiting for the startup grace to end";
            case STATE_DISCONNECTED -> "disconnected";
            case STATE_UNSPECIFIED, UNRECOGNIZED -> "unknown";
        };
    }
}
