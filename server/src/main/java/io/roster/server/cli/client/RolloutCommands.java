// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code rollout ...}. */
final class RolloutCommands {

    private static final long POLL_MS = 300;
    private static final long SILENT_MS = 30 * POLL_MS;

    private RolloutCommands() {}

    /** A command that prints a rollout. */
    private abstract static class Printing extends ConfigCommand {

        final Rollout status(Connection server) {
            return server.configs()
                    .getRollout(GetRolloutRequest.newBuilder().setKey(key()).build());
        }

        final void print(Rollout rollout, PrintWriter out) {
            print(
                    rollout,
                    switch (rollout.getState()) {
                        case STATE_FINISHED -> "Published for all; " + rollout.getReason() + '.';
                        case STATE_WITHDRAWN -> "Withdrawn: " + rollout.getReason() + '.';
                        default ->
                            rollout.getPercent() + " %: " + rollout.getReached() + " of " + rollout.getPrograms()
                                    + " programs have it, healthy for " + Table.duration(rollout.getHealthyMs())
                                    + " of " + Table.duration(rollout.getStepMs())
                                    + (rollout.getReason().isEmpty() ? "" : "; " + rollout.getReason());
                    },
                    out);
            out.flush();
        }

        /** Prints each step when a program has it, and the end. */
        final void follow(Connection server, Rollout first, PrintWriter out) throws IOException {
            Rollout rollout = first;
            Set<Integer> shown = new HashSet<>();
            for (int polls = 0; rollout.getState() == Rollout.State.STATE_RUNNING; polls++) {
                // A rollout that no program gets must not look as if the command hung.
                if ((rollout.getReached() > 0 && shown.add(rollout.getPercent()))
                        || (shown.isEmpty() && polls * POLL_MS == SILENT_MS)) {
                    print(rollout, out);
                }
                Threads.sleep(POLL_MS, "following the rollout");
                rollout = status(server);
            }
            end(rollout, out);
        }

        final void end(Rollout rollout, PrintWriter out) {
            print(rollout, out);
            if (rollout.getState() == Rollout.State.STATE_WITHDRAWN) {
                throw CommandException.found("the programs have the content of before");
            }
        }
    }

    @Command(
            description = "Starts a canary rollout of a configuration and follows it. If applications fail, the "
                    + "servers roll it back. Exits with 3 if the rollout is rolled back.")
    static final class Start extends Printing {

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "FILE",
                description = "The content. Default: standard input.")
        private String file = "-";

        @Option(
                names = "--steps",
                paramLabel = "STEPS",
                description = "For each step, the percentage of applications and how long they must stay healthy. "
                        + "Default: 5%%:10m,25%%:10m,100%%:10m.")
        private String steps = "";

        @Option(
                names = {"-m", "--message"},
                paramLabel = "TEXT",
                description = "A change message for the history.")
        private String message = "";

        @Option(
                names = "--detach",
                description = "Return immediately. The rollout continues, as it does if the command is interrupted.")
        private boolean isDetached;

        @Override
        void run(Connection server, PrintWriter out) throws IOException {
            Rollout started = server.configs()
                    .startRollout(StartRolloutRequest.newBuilder()
                            .setPublish(publication(revision(server))
                                    .setContent(readText(file))
                                    .setMessage(message))
                            .setSteps(steps)
                            .build());
            if (isDetached) {
                print(started, "Started at " + started.getPercent() + " %.", out);
            } else {
                follow(server, started, out);
            }
        }
    }

    @Command(
            description = "Shows the current or latest canary rollout of a configuration. Exits with 3 if the rollout"
                    + " was rolled back.")
    static final class Status extends Printing {

        @Option(names = "--follow", description = "Show each step until the rollout has ended.")
        private boolean isFollowed;

        @Override
        void run(Connection server, PrintWriter out) throws IOException {
            if (isFollowed) {
                follow(server, status(server), out);
            } else {
                end(status(server), out);
            }
        }
    }

    @Command(description = "Rolls back the current canary rollout: all applications get the previous content.")
    static final class Stop extends Printing {

        @Override
        void run(Connection server, PrintWriter out) {
            print(
                    server.configs()
                            .endRollout(
                                    EndRolloutRequest.newBuilder().setKey(key()).build()),
                    out);
        }
    }

    @Command(description = "Promotes the current canary rollout to all applications immediately.")
    static final class Finish extends Printing {

        @Override
        void run(Connection server, PrintWriter out) {
            print(
                    server.configs()
                            .endRollout(EndRolloutRequest.newBuilder()
                                    .setKey(key())
                                    .setFinish(true)
                                    .build()),
                    out);
        }
    }
}
