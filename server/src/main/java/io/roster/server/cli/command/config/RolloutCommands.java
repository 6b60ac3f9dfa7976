// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.ExcludeFromRolloutRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.ListRolloutsRequest;
import io.roster.proto.v1.ListRolloutsResponse;
import io.roster.proto.v1.PauseRolloutRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.ResumeRolloutRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.InputFile;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.IOException;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code rollout ...}. */
public final class RolloutCommands {

    private RolloutCommands() {}

    /** A command that prints a rollout. */
    private abstract static class Printing extends SingleConfigCommand {

        final Rollout status(Connection server) {
            return server.configs()
                    .getRollout(GetRolloutRequest.newBuilder().setKey(key()).build());
        }

        final void print(Connection server, Rollout rollout, PrintWriter out) {
            new RolloutPrinter(this, server, out).print("", rollout);
        }

        final void follow(Connection server, Rollout first, PrintWriter out) throws IOException {
            try (RolloutFollower follower = new RolloutFollower(this, server, key())) {
                Rollout last = follower.follow(first, rollout -> print(server, rollout, out));
                end(follower.connection(), last, out);
            }
        }

        final void end(Connection server, Rollout rollout, PrintWriter out) {
            print(server, rollout, out);
            if (!isJson()) {
                RolloutDescription.printCriteria(rollout, out);
                RolloutDescription.printClients(rollout, out);
            }
            if (rollout.getState() == Rollout.State.STATE_WITHDRAWN) {
                throw CommandException.found(
                        RolloutDescription.isRolledBack(rollout)
                                ? "the rollout was rolled back, so its content was not published for all listeners"
                                : "the rollout was superseded before it could finish");
            }
        }

        @Override
        boolean isLinearizable() {
            return false;
        }
    }

    @Command(
            description = "Starts a canary rollout of a configuration and follows it. If listeners fail, the"
                    + " servers roll it back. Exits with 3 if the rollout is rolled back.")
    public static final class Start extends Printing {

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "FILE",
                description = "The content. Default: standard input.")
        private InputFile file = InputFile.standardInput();

        @Option(
                names = "--steps",
                paramLabel = "STEPS",
                description = "For each step, the percentage of each application's listeners and how long they"
                        + " must stay healthy. Default: 5%%:10m,25%%:10m,100%%:10m.")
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

        @Option(names = "--force", description = ConfigChanges.FORCE)
        private boolean isForced;

        @Option(
                names = "--if-revision",
                paramLabel = "REVISION",
                description = "Start only if this is the current revision; 0 if the configuration must not exist.")
        private @Nullable Long expectedRevision;

        @Mixin
        private final RolloutOptions options = new RolloutOptions();

        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            if (expectedRevision != null && expectedRevision < 0) {
                throw invocation.wrong("--if-revision: " + expectedRevision + " (expected: 0 or more)");
            }
            options.warnOfMissingPlaceholder(invocation);
            Configuration current = current(server);
            // The call's deadline must not run while a slow pipe is read.
            StartRolloutRequest request = request(current);
            new WriteWarnings(server, invocation)
                    .beforeRollout(key(), request.getPublish().getContent());
            Rollout started = server.configs().startRollout(request);
            warn(started.getCheck());
            started.getWarningsList().forEach(invocation::warn);
            if (!isJson()) {
                String effect = current.getRevision() == 0 ? "Creating " : "Updating ";
                print(started, effect + ConfigCopy.path(key()) + " with a canary rollout.", out);
                out.flush();
            }
            if (isDetached) {
                print(started, "Started at " + started.getPercent() + " %.", out);
            } else {
                follow(server, started, out);
            }
        }

        private StartRolloutRequest request(Configuration current) throws IOException {
            PublishConfigRequest.Builder publish =
                    publication(current, isForced).setContent(file.readText()).setMessage(message);
            if (expectedRevision != null) {
                publish.setExpectedRevision(expectedRevision);
            }
            return options.request(publish, steps);
        }
    }

    @Command(
            description = "Shows the current or latest canary rollout of a configuration. Exits with 3 if the rollout"
                    + " was rolled back.")
    public static final class Status extends Printing {

        @Option(names = "--follow", description = "Show each step until the rollout has ended.")
        private boolean isFollowed;

        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            if (isFollowed) {
                follow(server, status(server), out);
            } else {
                end(server, status(server), out);
            }
        }
    }

    @Command(description = "Rolls back the current canary rollout: its listeners get the stable version again.")
    public static final class Abort extends Printing {

        @Override
        protected void run(Connection server, PrintWriter out) {
            print(
                    server,
                    server.configs()
                            .endRollout(
                                    EndRolloutRequest.newBuilder().setKey(key()).build()),
                    out);
        }
    }

    @Command(description = "Promotes the current canary rollout to all listeners immediately.")
    public static final class Promote extends Printing {

        @Override
        protected void run(Connection server, PrintWriter out) {
            print(
                    server,
                    server.configs()
                            .endRollout(EndRolloutRequest.newBuilder()
                                    .setKey(key())
                                    .setFinish(true)
                                    .build()),
                    out);
            ConfigVersions.tryRead(server, key()).ifPresent(new WriteWarnings(server, invocation)::remainingGrays);
        }
    }

    @Command(description = "Keeps the current canary rollout at its step. Failures still roll it back.")
    public static final class Pause extends Printing {

        @Override
        protected void run(Connection server, PrintWriter out) {
            print(
                    server,
                    server.configs()
                            .pauseRollout(PauseRolloutRequest.newBuilder()
                                    .setKey(key())
                                    .build()),
                    out);
        }
    }

    @Command(description = "Continues a paused canary rollout.")
    public static final class Resume extends Printing {

        @Override
        protected void run(Connection server, PrintWriter out) {
            print(
                    server,
                    server.configs()
                            .resumeRollout(ResumeRolloutRequest.newBuilder()
                                    .setKey(key())
                                    .build()),
                    out);
        }
    }

    @Command(
            description = "Takes clients out of the current canary rollout. They get the stable version until it"
                    + " is promoted.")
    public static final class Exclude extends Printing {

        @Parameters(
                index = "1",
                paramLabel = "CLIENT",
                description = "A client ID from rollout status, or app:NAME or user:NAME for all clients of an"
                        + " application or a user.")
        private String client = "";

        @Override
        protected void run(Connection server, PrintWriter out) {
            ExcludeFromRolloutRequest request = ExcludeFromRolloutRequest.newBuilder()
                    .setKey(key())
                    .setExclusion(RolloutOptions.exclusion(client))
                    .build();
            Rollout changed = server.configs().excludeFromRollout(request);
            changed.getWarningsList().forEach(invocation::warn);
            end(server, changed, out);
        }
    }

    @Command(description = "Lists the running canary rollouts.")
    public static final class ListAll extends ServerCommand {

        @Option(
                names = {"-n", "--namespace"},
                paramLabel = "NAME",
                description = "Only this namespace. Default: all.")
        private String namespace = "";

        @Option(names = "--all", description = "Also list the latest ended rollout of each configuration.")
        private boolean includesEnded;

        @Override
        protected void run(Connection server, PrintWriter out) {
            ListRolloutsRequest.Builder request =
                    ListRolloutsRequest.newBuilder().setNamespace(namespace).setIncludeEnded(includesEnded);
            ListRolloutsResponse.Builder all = ListRolloutsResponse.newBuilder();
            Table table = new Table("NAMESPACE", "GROUP", "CONFIG", "STATE", "STATUS");
            ListRolloutsResponse page;
            do {
                page = server.configs().listRollouts(request.build());
                for (Rollout each : page.getRolloutsList()) {
                    ConfigKey key = each.getKey();
                    table.row(
                            key.getNamespace(),
                            key.getGroup(),
                            key.getDataId(),
                            RolloutDescription.state(each),
                            RolloutDescription.summary(each));
                    all.addRollouts(each);
                    request.setAfter(key);
                }
            } while (page.getMore());
            print(all, table, out);
        }
    }
}
