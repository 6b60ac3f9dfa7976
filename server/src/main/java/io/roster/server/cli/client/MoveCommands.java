// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.ClientSending;
import io.roster.proto.v1.ExpectClientsRequest;
import io.roster.proto.v1.FinishMoveRequest;
import io.roster.proto.v1.GetMoveRequest;
import io.roster.proto.v1.MoveFinding;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.SendClientsRequest;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.proto.v1.StopSendingRequest;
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

/** The commands {@code move ...}. */
final class MoveCommands {
    private static final String PASSWORD = "ROSTER_SOURCE_PASSWORD";
    private static final long POLL_MS = 300;

    private MoveCommands() {}

    private static MoveStatus status(Connection server) {
        return server.move().getMove(GetMoveRequest.getDefaultInstance());
    }

    /** Polls the status as long as a condition holds. */
    private static MoveStatus await(Connection server, MoveStatus first, Predicate<MoveStatus> lasts)
            throws IOException {
        MoveStatus status = first;
        while (lasts.test(status)) {
            Threads.sleep(POLL_MS, "waiting for the move");
            status = status(server);
        }
        return status;
    }

    /** A command that ends with the status. */
    private abstract static class Printing extends ServerCommand {
        final void print(MoveStatus status, PrintWriter out) {
            if (isJson()) {
                out.println(json(status, true));
            } else {
                MoveText.print(status, out);
            }
        }
    }

    @Command(description = "Shows what another registry has, and what would be different here. Changes nothing.")
    static final class Check extends Printing {
        @Parameters(paramLabel = "SOURCE", description = "nacos://HOST:PORT or roster://HOST:PORT, with the main port.")
        private String source = "";

        @Option(
                names = "--source-user",
                paramLabel = "NAME",
                description = "Log in there as this user. The password is read from the variable " + PASSWORD
                        + " or the terminal. Without a user, the variable holds an API token.")
        private String user = "";

        @Option(
                names = "--only",
                paramLabel = "NAMESPACE",
                split = ",",
                description = "Move only these namespaces. Default: all.")
        private List<String> only = new ArrayList<>();

        @Override
        void run(Connection server, PrintWriter out) throws IOException {
            String password = System.getenv(PASSWORD);
            if (password == null && !user.isEmpty() && !Terminal.isPresent()) {
                throw new CommandException("--source-user: no password (expected: the variable " + PASSWORD + ")");
            }
            CheckSourceRequest request = CheckSourceRequest.newBuilder()
                    .setSource(source)
                    .setUser(user)
                    .addAllNamespaces(only)
                    .setPassword(
                            password != null
                                    ? password
                                    : user.isEmpty() ? "" : Terminal.password("Password of " + user + " at " + source))
                    .build();
            MoveStatus status = await(
                    server,
                    server.move().checkSource(request),
                    each -> each.getState() == MoveStatus.State.STATE_CHECKING);
            print(status, out);
            if (MoveText.has(status.getCheck(), MoveFinding.Kind.KIND_PROBLEM)) {
                throw new CommandException("the mirror cannot start");
            }
        }
    }

    @Command(description = "Copies what was checked, and follows each change in both directions.")
    static final class Start extends Printing {
        @Option(
                names = "--conflicts",
                paramLabel = "CHOICE",
                description =
                        "Which side wins if both have the same name with different content: theirs, ours or newest.")
        private @Nullable Choice conflicts;

        @Option(names = "--history", description = "Also copy the earlier versions of configurations.")
        private boolean history;

        @Option(
                names = "--reserve",
                description = "For two sites: each lists the instances of the other only while it has no healthy one.")
        private boolean reserve;

        private enum Choice {
            theirs,
            ours,
            newest
        }

        @Override
        void run(Connection server, PrintWriter out) throws IOException {
            StartMoveRequest.Builder request =
                    StartMoveRequest.newBuilder().setHistory(history).setReserve(reserve);
            if (conflicts != null) {
                request.setConflicts(StartMoveRequest.Conflicts.valueOf(
                        "CONFLICTS_" + conflicts.name().toUpperCase(Locale.ROOT)));
            }
            long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(Connection.TIMEOUT_S);
            print(
                    await(
                            server,
                            server.move().startMove(request.build()),
                            each -> each.getState() == MoveStatus.State.STATE_RUNNING
                                    && !each.hasEqualMs()
                                    && each.getDifferencesCount() == 0
                                    && System.nanoTime() - endNanos < 0),
                    out);
        }
    }

    @Command(
            description = "Shows what is equal, what differs and where the clients are. Fails while something differs.")
    static final class Status extends Printing {
        @Override
        void run(Connection server, PrintWriter out) {
            MoveStatus status = status(server);
            print(status, out);
            if (status.getState() == MoveStatus.State.STATE_RUNNING && !status.hasEqualMs()) {
                throw new CommandException("the sides are not equal");
            }
        }
    }

    /** Sends clients, and shows the progress. Ending the command does not stop it. */
    private abstract static class Sending extends Printing {
        @Option(
                names = "--service",
                paramLabel = "SERVICE",
                description = "Only the clients that have an instance of this service.")
        String service = "";

        @Mixin
        private final GroupOptions group = new GroupOptions();

        @Option(
                names = "--to",
                paramLabel = "HOST:PORT",
                description =
                        "The main port as the clients have it in their lists of servers. Default: the servers in turn.")
        private String to = "";

        @Option(
                names = "--batch",
                paramLabel = "COUNT",
                description = "The most clients at a time. It begins with one, and doubles. Default: 50.")
        private int batch;

        @Option(names = "--force", description = "Send clients even if the sides differ.")
        private boolean force;

        @Option(names = "--stop", description = "Ask no further clients.")
        boolean stop;

        final void warnOfSendingOptions(String when) {
            invocation.warnOfIgnored(when, "--service", "--namespace", "--group", "--to", "--batch", "--force");
        }

        final void send(Connection server, boolean back, PrintWriter out) throws IOException {
            if (stop) {
                warnOfSendingOptions("with --stop");
                print(server.move().stopSending(StopSendingRequest.getDefaultInstance()), out);
                return;
            }
            if (service.isEmpty()) {
                invocation.warnOfIgnored(
                        "without --service: clients of all namespaces and groups are asked; --stop ends that",
                        "--namespace",
                        "--group");
            }
            SendClientsRequest.Builder request = SendClientsRequest.newBuilder()
                    .setBack(back)
                    .setTo(to)
                    .setBatch(batch)
                    .setForce(force);
            Set<Integer> shown = new HashSet<>(Set.of(0));
            ClientSending sent = await(
                            server,
                            server.move()
                                    .sendClients(
                                            (service.isEmpty() ? request : request.setService(group.service(service)))
                                                    .build()),
                            each -> {
                                if (!isJson()
                                        && each.getSending().getRunning()
                                        && shown.add(each.getSending().getAsked())) {
                                    out.println(MoveText.of(each.getSending()));
                                    out.flush();
                                }
                                return each.getSending().getRunning();
                            })
                    .getSending();
            print(status(server), out);
            if (!sent.getProblem().isEmpty() || sent.getStayed() > 0) {
                throw new CommandException("not all clients have changed over");
            }
        }
    }

    @Command(
            description =
                    "Asks clients of the source to connect here, a few at a time. Stops if an instance does not arrive.")
    static final class Clients extends Sending {
        @Option(names = "--all", description = "All clients that can be asked.")
        private boolean all;

        @Option(
                names = "--expect",
                paramLabel = "MINUTES",
                description =
                        "For this long, keep instances listed while their clients change over by themselves. Asks no client.")
        private @Nullable Integer minutes;

        @Override
        void run(Connection server, PrintWriter out) throws IOException {
            if (Stream.of(all, stop, !service.isEmpty(), minutes != null)
                            .filter(given -> given)
                            .count()
                    != 1) {
                throw new CommandException("which clients? (expected: one of --service, --all, --expect and --stop)");
            }
            if (minutes == null) {
                send(server, false, out);
            } else {
                warnOfSendingOptions("with --expect");
                print(
                        server.move()
                                .expectClients(ExpectClientsRequest.newBuilder()
                                        .setMinutes(minutes)
                                        .build()),
                        out);
            }
        }
    }

    @Command(description = "Asks the Nacos clients here to connect to the source again, a few at a time.")
    static final class Back extends Sending {
        @Override
        void run(Connection server, PrintWriter out) throws IOException {
            send(server, true, out);
        }
    }

    @Command(description = "Ends the mirror when all clients are on one side.")
    static final class Finish extends Printing {
        @Option(names = "--force", description = "Finish even if the sides differ, or both have clients.")
        private boolean force;

        @Override
        void run(Connection server, PrintWriter out) {
            print(
                    server.move()
                            .finishMove(FinishMoveRequest.newBuilder()
                                    .setForce(force)
                                    .build()),
                    out);
        }
    }
}
