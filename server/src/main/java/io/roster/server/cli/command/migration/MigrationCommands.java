// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.migration;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.ClientSending;
import io.roster.proto.v1.EnableWritesRequest;
import io.roster.proto.v1.EnableWritesResponse;
import io.roster.proto.v1.ExpectClientsRequest;
import io.roster.proto.v1.FinishMoveRequest;
import io.roster.proto.v1.GetMoveRequest;
import io.roster.proto.v1.MoveFinding;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.SendClientsRequest;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.proto.v1.StopSendingRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.DurationOptions;
import io.roster.server.cli.command.common.GroupOptions;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Terminal;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code migrate ...}. */
public final class MigrationCommands {

    private static final long POLL_MS = 300;

    private MigrationCommands() {}

    private static MoveStatus status(Connection server) {
        return server.migration().getMove(GetMoveRequest.getDefaultInstance());
    }

    /** Polls the status as long as a condition holds. */
    private static MoveStatus await(Connection server, MoveStatus first, Predicate<MoveStatus> lasts)
            throws IOException {
        MoveStatus status = first;
        while (lasts.test(status)) {
            Threads.sleep(POLL_MS, "waiting for the migration");
            status = status(server);
        }
        return status;
    }

    /** Waits a while for the first comparison. */
    private static MoveStatus awaitCompared(Connection server, MoveStatus first) throws IOException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(Connection.TIMEOUT_S);
        return await(
                server,
                first,
                each -> each.getState() == MoveStatus.State.STATE_RUNNING
                        && !each.hasEqualMs()
                        && each.getDifferencesCount() == 0
                        && System.nanoTime() - endNanos < 0);
    }

    /** A command that ends with the status. */
    private abstract static class Printing extends ServerCommand {
        final void print(MoveStatus status, PrintWriter out) {
            if (isJson()) {
                out.println(json(status, true));
            } else {
                MigrationStatusText.print(status, out);
            }
        }
    }

    @Command(
            description = "Dry run of a migration: shows what the source registry contains and what would differ in "
                    + "Roster. Exits with 1 if a problem blocks the migration.")
    public static final class Check extends Printing {
        @Parameters(
                paramLabel = "SOURCE",
                description = "The source registry: nacos://HOST:PORT or roster://HOST:PORT, with the main port.")
        private String source = "";

        @Option(
                names = "--source-user",
                paramLabel = "NAME",
                description = "Log in to the source registry as this user. The password is read from the variable "
                        + SourcePassword.VARIABLE
                        + " or the terminal. Without a user, the variable holds an API token.")
        private String user = "";

        @Option(
                names = "--only",
                paramLabel = "NAMESPACE",
                split = ",",
                description = "Migrate only these namespaces. Default: all.")
        private List<String> only = new ArrayList<>();

        @Option(
                names = "--read-only",
                description = "Send only reads to the source registry, and do not test write access.")
        private boolean readOnly;

        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            if (only.isEmpty() && invocation.has("--only")) {
                throw invocation.wrong("--only is empty. Name a namespace, or omit the option to migrate all");
            }
            CheckSourceRequest request = CheckSourceRequest.newBuilder()
                    .setSource(source)
                    .setUser(user)
                    .addAllNamespaces(only)
                    .setPassword(SourcePassword.read(user, "the source registry"))
                    .build();
            MoveStatus status = await(
                    server,
                    readOnly
                            ? server.migration().checkSourceReadOnly(request)
                            : server.migration().checkSource(request),
                    each -> each.getState() == MoveStatus.State.STATE_CHECKING);
            print(status, out);
            if (MigrationStatusText.has(status.getCheck(), MoveFinding.Kind.KIND_PROBLEM)) {
                throw new CommandException("the migration cannot start until the problems above are fixed");
            }
        }
    }

    @Command(
            description = "Starts the migration: copies the checked source registry, then syncs changes in both "
                    + "directions.")
    public static final class Start extends Printing {
        @Option(
                names = "--conflicts",
                paramLabel = "CHOICE",
                description = "Which version wins if both registries have the same name with different content:"
                        + " theirs (the source registry's), ours (Roster's) or newest.")
        private @Nullable Choice conflicts;

        @Option(names = "--history", description = "Also copy the earlier versions of configurations.")
        private boolean history;

        @Option(
                names = "--reserve",
                description = "Multi-datacenter failover: each site lists the other site's instances of a service only "
                        + "while it has no healthy one itself.")
        private boolean reserve;

        @Option(
                names = "--read-only",
                description = "Only copy from the source registry, and never write to it until migrate enable-writes.")
        private boolean readOnly;

        private enum Choice {
            theirs,
            ours,
            newest
        }

        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            StartMoveRequest.Builder request =
                    StartMoveRequest.newBuilder().setHistory(history).setReserve(reserve);
            if (conflicts != null) {
                request.setConflicts(StartMoveRequest.Conflicts.valueOf(
                        "CONFLICTS_" + conflicts.name().toUpperCase(Locale.ROOT)));
            }
            MoveStatus first = readOnly
                    ? server.migration().startMoveReadOnly(request.build())
                    : server.migration().startMove(request.build());
            print(awaitCompared(server, first), out);
        }
    }

    @Command(
            description = "Makes a read-only migration two-way: tests write access, then lists and sends the changes "
                    + "that were made in Roster.")
    public static final class EnableWrites extends ServerCommand {

        @Option(
                names = "--source-user",
                paramLabel = "NAME",
                description =
                        "Log in to the source registry as in migrate check. Default: the running migration's account.")
        private String user = "";

        @Option(names = "--dry-run", description = "Only list what would be sent. Does not test the account.")
        private boolean dryRun;

        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            EnableWritesRequest request = EnableWritesRequest.newBuilder()
                    .setUser(user)
                    .setPassword(SourcePassword.read(user, "the source registry"))
                    .setDryRun(dryRun)
                    .build();
            EnableWritesResponse response = server.migration().enableWrites(request);
            if (isJson()) {
                out.println(json(response, true));
            } else {
                MigrationStatusText.printPending(response, out);
                out.println(dryRun ? "Nothing was changed." : "The migration is two-way now.");
            }
            if (!dryRun) {
                out.flush();
                MoveStatus status = awaitCompared(server, status(server));
                if (!isJson()) {
                    MigrationStatusText.printNextStep(status, out);
                }
            }
        }
    }

    @Command(
            description = "Shows the sync status, the remaining clients and the next safe step. Exits with 1 if the "
                    + "registries differ or cannot be compared.")
    public static final class Status extends Printing {
        @Override
        protected void run(Connection server, PrintWriter out) {
            MoveStatus status = status(server);
            print(status, out);
            if (status.getState() == MoveStatus.State.STATE_RUNNING && !status.hasEqualMs()) {
                throw new CommandException(MigrationStatusText.comparison(status));
            } else if (!status.getProblem().isEmpty()) {
                throw new CommandException("the migration has stopped");
            }
        }
    }

    /** Sends clients, and shows the progress. Ending the command does not stop it. */
    private abstract static class Sending extends Printing {
        @Option(
                names = "--service",
                paramLabel = "SERVICE",
                description =
                        "Only clients with an instance of this service. -n and -g only qualify this name: without "
                                + "it, the cut-over spans all migrated namespaces.")
        String service = "";

        @Mixin
        private final GroupOptions group = new GroupOptions();

        @Option(
                names = "--to",
                paramLabel = "HOST:PORT",
                description = "The target server with its main port, as written in the clients' server lists. Default: "
                        + "each server in turn.")
        private String to = "";

        @Option(
                names = "--batch",
                paramLabel = "COUNT",
                description = "Maximum batch size. Batches start with one client and double. Default: 50.")
        private int batch;

        @Option(names = "--force", description = "Cut over even if the registries differ. A rollback always does.")
        private boolean force;

        @Option(names = "--stop", description = "Stop the cut-over in progress.")
        boolean stop;

        final void warnOfSendingOptions(String when) {
            invocation.warnOfIgnored(when, "--service", "--namespace", "--group", "--to", "--batch", "--force");
        }

        final void warnOfDifferences(Connection server) {
            MoveStatus status = status(server);
            if (status.getState() == MoveStatus.State.STATE_RUNNING && !status.hasEqualMs()) {
                invocation.warn(MigrationStatusText.comparison(status)
                        + "; clients may get other instances or configurations after they switch");
            }
        }

        final void send(Connection server, boolean back, PrintWriter out) throws IOException {
            if (stop) {
                warnOfSendingOptions("with --stop");
                print(server.migration().stopSending(StopSendingRequest.getDefaultInstance()), out);
                return;
            }
            if (back && service.isEmpty() && (invocation.has("--namespace") || invocation.has("--group"))) {
                throw invocation.wrong("-n and -g need --service. Without it, the clients of all namespaces and groups"
                        + " would be redirected");
            }
            if (back && service.isEmpty() && invocation.has("--service")) {
                throw invocation.wrong(
                        "--service is empty. Name a service, or omit the option to redirect all clients");
            }
            if (service.isEmpty()) {
                invocation.warnOfIgnored(
                        "without --service: clients of all namespaces and groups are redirected; use --stop to"
                                + " stop the cut-over",
                        "--namespace",
                        "--group");
            }
            if (back) {
                warnOfDifferences(server);
            }
            SendClientsRequest.Builder request = SendClientsRequest.newBuilder()
                    .setBack(back)
                    .setTo(to)
                    .setBatch(batch)
                    .setForce(force);
            Set<Integer> shown = new HashSet<>(Set.of(0));
            ClientSending sent = await(
                            server,
                            server.migration()
                                    .sendClients(
                                            (service.isEmpty() ? request : request.setService(group.service(service)))
                                                    .build()),
                            each -> {
                                if (!isJson()
                                        && each.getSending().getRunning()
                                        && shown.add(each.getSending().getAsked())) {
                                    out.println(MigrationStatusText.of(each.getSending()));
                                    out.flush();
                                }
                                return each.getSending().getRunning();
                            })
                    .getSending();
            if (!isJson()) {
                out.println(MigrationStatusText.of(sent));
            }
            print(status(server), out);
            if (!sent.getProblem().isEmpty() || sent.getStayed() > 0) {
                throw new CommandException("the cut-over is incomplete: not all clients have switched");
            }
        }
    }

    @Command(
            description =
                    "Cuts clients over from the source registry to Roster in batches, and stops if an instance "
                            + "does not re-register. Exits with 1 if the cut-over stops early or a redirected client stays behind.")
    public static final class Clients extends Sending {
        @Option(names = "--all", description = "All clients that can be redirected, in all migrated namespaces.")
        private boolean all;

        @Option(
                names = "--expect",
                paramLabel = "MINUTES",
                converter = DurationOptions.Minutes.class,
                description =
                        "Keep instances listed for this long while clients cut over by themselves, such as after a "
                                + "DNS change. Redirects no clients.")
        private @Nullable Integer minutes;

        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            if (Stream.of(all, stop, !service.isEmpty(), minutes != null)
                            .filter(given -> given)
                            .count()
                    != 1) {
                throw new CommandException("specify exactly one of --service, --all, --expect and --stop");
            }
            if (minutes == null) {
                send(server, false, out);
            } else {
                warnOfSendingOptions("with --expect");
                warnOfDifferences(server);
                print(
                        server.migration()
                                .expectClients(ExpectClientsRequest.newBuilder()
                                        .setMinutes(minutes)
                                        .build()),
                        out);
            }
        }
    }

    @Command(
            description = "Rolls back the cut-over: redirects Nacos clients to the source registry in batches. Exits "
                    + "with 1 if the cut-over stops early or a redirected client stays behind.")
    public static final class Back extends Sending {
        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            send(server, true, out);
        }
    }

    @Command(
            description = "Finishes the migration and stops syncing. All clients must be on one registry, and unable "
                    + "to reach the other.")
    public static final class Finish extends Printing {
        @Option(
                names = "--force",
                description = "Finish even if the registries differ, both have clients, or their clients are unknown.")
        private boolean force;

        @Override
        protected void run(Connection server, PrintWriter out) {
            String warning = status(server).getFinishWarning();
            if (!warning.isEmpty()) {
                invocation.warn(warning);
                if (!force && !isJson() && Terminal.declines("Finish the migration?")) {
                    throw new CommandException("nothing was changed");
                }
            }
            FinishMoveRequest request = FinishMoveRequest.newBuilder()
                    .setForce(force)
                    .setRequiresComparison(true)
                    .build();
            while (true) {
                try {
                    MoveStatus after = server.migration().finishMove(request);
                    print(after, out);
                    if (after.getState() == MoveStatus.State.STATE_RUNNING) {
                        throw new CommandException("the migration or pairing that this site has started still runs");
                    }
                    return;
                } catch (StatusRuntimeException failure) {
                    if (failure.getStatus().getCode() != Code.ABORTED) {
                        throw failure;
                    }
                    invocation.warn("still comparing the registries");
                }
            }
        }
    }
}
