// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.OutdatedClient.Cause;
import io.roster.proto.v1.OutdatedClientList;
import io.roster.proto.v1.Rollout;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;

/** Prints a rollout and, after its end, the clients that do not use the resulting version. Used by one thread. */
record RolloutPrinter(ServerCommand command, Connection server, PrintWriter out) {

    /** Clients report a moment after the end. A Spring application refreshes its context first. */
    private static final long MAX_WAIT_MS = 5_000;

    private static final long FIRST_PAUSE_MS = 50;
    private static final long MAX_PAUSE_MS = 1_000;

    /** @param prefix begins the summary */
    void print(String prefix, Rollout rollout) {
        if (command.isJson()) {
            command.print(withOutdatedClients(rollout), "", out);
        } else {
            command.print(rollout, prefix + RolloutDescription.summary(rollout, server), out);
            out.flush();
            printClients(withOutdatedClients(rollout).getOutdatedClients());
        }
        out.flush();
    }

    /** A failure is only a warning, because the outcome decides the exit code. */
    private Rollout withOutdatedClients(Rollout rollout) {
        if (rollout.getState() == Rollout.State.STATE_RUNNING) {
            return rollout;
        }
        try {
            Rollout last = awaitReports(rollout);
            if (last.getOutdatedClients().getSilentMembersCount() > 0) {
                command.invocation.warn(OutdatedText.gap(last.getOutdatedClients()));
            }
            return last.hasOutdatedClients()
                    ? rollout.toBuilder()
                            .setOutdatedClients(last.getOutdatedClients())
                            .build()
                    : rollout;
        } catch (StatusRuntimeException | IOException failure) {
            command.invocation.warn(
                    "outdated clients are not shown (" + failure.getMessage() + "); see roster rollout status");
            return rollout;
        }
    }

    private Rollout awaitReports(Rollout ended) throws IOException {
        var request = GetRolloutRequest.newBuilder()
                .setKey(ended.getKey())
                .setOutdatedClients(true)
                .build();
        long startNanos = System.nanoTime();
        for (long pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
            Rollout now = server.configs().getRollout(request);
            // A proxy may pass the call to a member that is behind.
            boolean isBehind =
                    now.getState() == Rollout.State.STATE_RUNNING && now.getRevision() <= ended.getRevision();
            long leftMs = MAX_WAIT_MS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            if (leftMs <= 0 || !(isBehind || has(now.getOutdatedClients(), Cause.CAUSE_PENDING))) {
                return now;
            }
            Threads.sleep(Math.min(pauseMs, leftMs), "waiting for the listeners");
        }
    }

    private void printClients(OutdatedClientList outdated) {
        OutdatedText.problems(outdated).forEach(line -> out.println(Table.printable(line + '.')));
        if (has(outdated, Cause.CAUSE_NEEDS_RESTART) || has(outdated, Cause.CAUSE_ROLLED_BACK)) {
            out.println("If a client still uses earlier values, restart it, or drain its instance until you can.");
        }
    }

    private static boolean has(OutdatedClientList outdated, Cause cause) {
        return outdated.getClientsList().stream().anyMatch(each -> each.getCause() == cause);
    }
}
