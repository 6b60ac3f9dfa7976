// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.load;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.bench.sizing.Load;
import io.roster.bench.sizing.LoadRun;
import io.roster.bench.sizing.Outcome;
import io.roster.bench.sizing.Verdict;
import io.roster.bench.wire.NacosProtocol;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.Security;
import io.roster.bench.wire.WireProtocol;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.Member;
import io.roster.proto.v1.ServerSummary;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerAddress;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.logging.Logging;
import io.roster.server.core.model.Namespace;
import io.roster.server.settings.Setting;
import io.roster.server.transport.http.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code load-test}. */
@Command(
        description =
                "Tests whether a server or cluster carries a load. The clients use a temporary namespace, and are "
                        + "spread evenly over the addresses of --server. Exits with 3 if the load is not carried. Exits with 4 "
                        + "if the generator may have been the limit.")
public final class LoadTestCommand extends ServerCommand {

    /** The default range of Linux has a few more ports for the connections to one address. */
    private static final long LOCAL_PORTS = 28_000;

    /** Gentle, because the test is about the steady load, not about a restart of all clients. */
    private static final long CONNECTS_PER_SECOND = 500;

    /** For calls to a server that the load may have overwhelmed. */
    private static final int SHORT_TIMEOUT_S = 5;

    private static final long POLL_MS = 100;

    @Mixin
    private final LoadOptions options = new LoadOptions();

    /** Picocli creates the command. */
    public LoadTestCommand() {}

    @Override
    protected void run(Connection server, PrintWriter out) throws IOException {
        Load load = options.load();
        List<ServerAddress> targets = connection.servers(server);
        ServerSummary summary = server.operator().getServer(GetServerRequest.getDefaultInstance());
        Run run = new Run(server, load, targets, summary, out);
        Optional<Verdict> inAdvance = Verdict.inAdvance(load);
        Verdict verdict = inAdvance.isPresent() ? run.report(inAdvance.get(), null) : run.execute();
        if (verdict.result() == Verdict.Result.NOT_CARRIED) {
            throw CommandException.found("the load is not carried");
        } else if (verdict.result() == Verdict.Result.INCONCLUSIVE) {
            throw CommandException.inconclusive("the test is inconclusive");
        }
    }

    /** One test. */
    private final class Run {
        private final Connection server;
        private final Load load;
        private final List<ServerAddress> targets;
        private final ServerSummary summary;
        private final PrintWriter out;

        Run(Connection server, Load load, List<ServerAddress> targets, ServerSummary summary, PrintWriter out) {
            this.server = server;
            this.load = load;
            this.targets = targets;
            this.summary = summary;
            this.out = out;
        }

        Verdict execute() {
            Logging.startForCommand();
            checkTargets();
            MemberUsage usage = new MemberUsage(server, (int) setting(Setting.PORT));
            // It is never created, so it exists only while it has instances. Even a killed test leaves nothing.
            String namespace = Namespace.newLoadTestId();
            try (Interruption interruption = new Interruption()) {
                invocation.progress("Using the namespace " + namespace + '.');
                try {
                    return measure(namespace, usage, interruption);
                } finally {
                    awaitRemoval(namespace);
                }
            }
        }

        /** Otherwise a mistyped address, or a proxy without gRPC, would look like an overloaded cluster. */
        private void checkTargets() {
            Set<String> expected = identity(server);
            for (ServerAddress target : targets) {
                if ((target.trust() == null) != (server.address().trust() == null)) {
                    throw new CommandException("--server: either all addresses or none must use TLS");
                }
                try (Connection each = server.to(target)) {
                    each.streams()
                            .withDeadlineAfter(Connection.TIMEOUT_S, TimeUnit.SECONDS)
                            .listServices(ListServicesRequest.newBuilder()
                                    .setPageSize(1)
                                    .build());
                    if (Collections.disjoint(identity(each), expected)) {
                        throw new CommandException("--server: " + target.hostPort() + " and "
                                + server.address().hostPort() + " do not belong to the same cluster");
                    }
                } catch (IOException | StatusRuntimeException unusable) {
                    throw new CommandException(
                            "--server: " + target.hostPort() + " cannot be used for gRPC: " + unusable.getMessage());
                }
            }
        }

        /** The names of a cluster's members, or the ID of a standalone server. */
        private static Set<String> identity(Connection asked) {
            Set<String> members =
                    asked.operator().listMembers(ListMembersRequest.getDefaultInstance()).getMembersList().stream()
                            .map(Member::getName)
                            .collect(Collectors.toSet());
            return members.isEmpty()
                    ? Set.of(asked.operator()
                            .getServer(GetServerRequest.getDefaultInstance())
                            .getServerId())
                    : members;
        }

        private Verdict measure(String namespace, MemberUsage usage, Interruption interruption) {
            Security security = Security.forGrpc(server.address().grpcTls(), server.token());
            WireProtocol wire = options.protocol() == LoadOptions.Protocol.nacos
                    ? new NacosProtocol(security, namespace)
                    : new NativeProtocol(security, 0, namespace);
            List<InetSocketAddress> addresses =
                    targets.stream().map(ServerAddress::resolved).toList();
            double connectsPerSecond = Math.min(CONNECTS_PER_SECOND, setting(Setting.MAX_CONNECTS_PER_SECOND) / 2.0);
            try (LoadRun run = new LoadRun(load, wire, addresses, interruption::hasHappened, invocation::progress)) {
                Outcome outcome = run.run(connectsPerSecond, usage::start);
                if (interruption.hasHappened()) {
                    throw new InterruptedException();
                }
                if (outcome.failure() != null && services(namespace).getCode() == Status.Code.UNAUTHENTICATED) {
                    throw new CommandException("the credentials have expired or were revoked during the test, so it has"
                            + " no verdict. Log in again, or use an API token");
                }
                return report(
                        Verdict.of(load, outcome, clientsPerMachine()),
                        new LoadReport.Achieved(outcome, usage.sinceStart()));
            } catch (InterruptedException stopped) {
                invocation.progress("The test was stopped, and has no verdict.");
                throw new CommandException("interrupted");
            }
        }

        private long clientsPerMachine() {
            return targets.size()
                    * LongStream.of(setting(Setting.STREAMS_PER_ADDRESS), setting(Setting.CONNECTIONS_PER_ADDRESS))
                            .filter(limit -> limit > 0)
                            .reduce(LOCAL_PORTS, Math::min);
        }

        /** A remark for people may follow the number. */
        private long setting(Setting setting) {
            return Long.parseLong(summary.getLimitsOrThrow(setting.key()).split(" ", 2)[0]);
        }

        /** The last deregistrations may still be on their way to the member that the user asks next. */
        private void awaitRemoval(String namespace) {
            Stopwatch waited = Stopwatch.createStarted();
            Status left = services(namespace);
            while (left.getCode() == Status.Code.ALREADY_EXISTS && waited.elapsed(TimeUnit.SECONDS) < SHORT_TIMEOUT_S) {
                Uninterruptibles.sleepUninterruptibly(POLL_MS, TimeUnit.MILLISECONDS);
                left = services(namespace);
            }
            if (!left.isOk()) {
                invocation.warn("the namespace " + namespace + " may still have instances. The servers remove them"
                        + " when the grace periods of their clients end");
            }
        }

        /** OK if the namespace has no services, ALREADY_EXISTS if it has some, or else why that is not known. */
        private Status services(String namespace) {
            try {
                int count = server.registry()
                        .withDeadlineAfter(SHORT_TIMEOUT_S, TimeUnit.SECONDS)
                        .listServices(ListServicesRequest.newBuilder()
                                .setNamespace(namespace)
                                .setPageSize(1)
                                .build())
                        .getServicesCount();
                return count == 0 ? Status.OK : Status.ALREADY_EXISTS;
            } catch (StatusRuntimeException unknown) {
                return unknown.getStatus();
            }
        }

        Verdict report(Verdict verdict, LoadReport.@Nullable Achieved achieved) {
            LoadReport report = new LoadReport(
                    Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                    targets.stream().map(ServerAddress::hostPort).toList(),
                    summary.getVersion(),
                    new LoadReport.Requested(options.protocol(), load),
                    achieved,
                    verdict.result(),
                    verdict.reason());
            if (isJson()) {
                out.println(new String(Json.bytes(report), StandardCharsets.UTF_8));
            } else {
                report.print(out);
            }
            out.flush();
            return verdict;
        }
    }
}
