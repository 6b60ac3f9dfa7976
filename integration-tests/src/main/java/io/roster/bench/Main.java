// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench;

import com.google.common.collect.Sets;
import io.roster.bench.library.LibraryComparison;
import io.roster.bench.library.NameTimes;
import io.roster.bench.load.BenchException;
import io.roster.bench.peer.EurekaPeer;
import io.roster.bench.peer.Peer;
import io.roster.bench.process.JvmTools;
import io.roster.bench.process.LogLevel;
import io.roster.bench.result.Figure;
import io.roster.bench.result.HtmlReport;
import io.roster.bench.result.JsonLine;
import io.roster.bench.result.Result;
import io.roster.bench.result.Round;
import io.roster.bench.result.Spread;
import io.roster.bench.result.Table;
import io.roster.bench.result.Times;
import io.roster.bench.stall.SlowPushes;
import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.HttpProtocol;
import io.roster.bench.wire.NacosProtocol;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.Security;
import io.roster.bench.wire.WireProtocol;
import io.roster.bench.workload.AlternatingRounds;
import io.roster.bench.workload.Comparison;
import io.roster.bench.workload.EurekaPolling;
import io.roster.bench.workload.Growth;
import io.roster.bench.workload.MeasuredServer;
import io.roster.bench.workload.Plan;
import io.roster.bench.workload.Tenfold;
import io.roster.bench.workload.Workload;
import io.roster.bench.workload.Workloads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The benchmark program: runs one workload, or all of them, and prints the results. */
@Command(
        name = "roster-bench",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Measures a registry server, alone or in comparison with another server.",
        usageHelpWidth = 100,
        footer = Help.FOOTER)
public final class Main implements Callable<Integer> {

    @Parameters(paramLabel = "WORKLOAD", description = "One of the workloads below.")
    private String workload = "";

    @Option(
            names = "--wire",
            paramLabel = "WIRE",
            description = "Protocol of the clients: native, nacos (gRPC) or http (Nacos 1.x). Default: native.")
    private String wireName = "native";

    @Option(
            names = "--vs",
            paramLabel = "OTHER",
            description = "Compare with another server, in alternating rounds. ceiling: a server that only returns"
                    + " recorded responses. plain: the same server without --server-arg, --main-port, --tls-ca and --token. The path of a"
                    + " server jar: that server, with the same options.")
    private @Nullable String other;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "Connect with TLS and trust these certificate authorities, PEM. Default: plain text.")
    private @Nullable Path tlsAuthority;

    @Option(names = "--token", paramLabel = "TOKEN", description = "Access token that the clients send. Default: none.")
    private String token = "";

    @Option(
            names = "--sdk-jar",
            paramLabel = "FILE",
            description = "For sdk: measure this roster-client-all.jar. Default: the SDK of this build.")
    private @Nullable Path sdkJar;

    @Option(names = "--json", description = "Also print each result as one line of JSON, with all its rounds.")
    private boolean printsJson;

    @Option(names = "--report", paramLabel = "FILE", description = "Write an HTML page with plots to this file.")
    private @Nullable Path report;

    @Option(
            names = "--client-loops",
            paramLabel = "COUNT",
            description = "Event loops of the clients. Default: one for every two processors.")
    private int clientLoops = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    @Mixin
    private Plan plan = new Plan();

    @Mixin
    private Servers servers = new Servers();

    @Mixin
    private PeerRun peers = new PeerRun();

    private static final int VIOLATIONS_FOUND = 3;

    private static final String PLAIN = "plain";

    private static final List<String> WIRES = List.of("native", "nacos", "http");

    private Main() {}

    /**
     * Runs a workload. Exit code: 1 if the workload failed, 2 if the command line is invalid, 3 if the server sent wrong lists.
     */
    public static void main(String[] arguments) {
        LogLevel.warningsOnly();
        System.setProperty("java.awt.headless", "true");
        // Netty would search for a hardware address, and warn in a network namespace that has none.
        System.setProperty("io.grpc.netty.shaded.io.netty.machineId", "02:00:00:00:00:02");
        System.exit(new CommandLine(new Main())
                .setExecutionExceptionHandler((failure, commandLine, parsed) -> {
                    commandLine.getErr().println("roster-bench: " + explain(failure));
                    return 1;
                })
                .execute(arguments));
    }

    private static String explain(Throwable failure) {
        return failure instanceof BenchException ? String.valueOf(failure.getMessage()) : failure.toString();
    }

    /** Runs the workload of the command line. */
    @Override
    public Integer call() throws IOException, RunnerException {
        checkOther();
        prepareSlowPushes();
        if ("jmh".equals(workload)) {
            new Runner(new OptionsBuilder()
                            .include("io\\.roster\\.bench\\.micro")
                            .build())
                    .run();
            return 0;
        }
        if (PeerRun.NAME.equals(workload)) {
            Path otherJar =
                    other == null || Set.of(PLAIN, MeasuredServer.CEILING).contains(other) ? null : Path.of(other);
            return peers.run(plan, servers, otherJar, clientLoops, this::printJson) ? 0 : 1;
        }
        if (StreamsRun.NAME.equals(workload)) {
            Result result = new StreamsRun(plan).run(servers, wire(security()), clientLoops);
            printJson(result);
            if (report != null) {
                HtmlReport.write(report, List.of(result));
            }
            return hasViolations(result) ? VIOLATIONS_FOUND : 0;
        }
        if (EurekaPolling.NAME.equals(workload)) {
            return eureka() ? 0 : 1;
        }
        if (LibraryComparison.NAME.equals(workload)) {
            LibraryComparison comparison = new LibraryComparison(plan, sdkJar);
            measureLibrary(server -> printed(comparison.run(server)));
            return 0;
        }
        if (NameTimes.NAME.equals(workload)) {
            measureLibrary(server -> new NameTimes(plan).run(server).forEach(System.out::println));
            return 0;
        }
        if (Tenfold.NAME.equals(workload)) {
            tenfold();
            return 0;
        }
        long startedNs = System.nanoTime();
        WireProtocol wire = wire(security());
        List<Result> results = new ArrayList<>();
        for (Workload each : workloads(wire)) {
            results.add(printed(run(each, wire)));
        }
        if (includesGrowth(wire)) {
            for (Growth.Dimension dimension : Growth.Dimension.values()) {
                growth(dimension, wire).forEach(result -> results.add(printed(result)));
            }
        }
        if (results.size() > 1) {
            Times.of(results, (System.nanoTime() - startedNs) / 1e9).forEach(System.out::println);
        }
        if (report != null) {
            HtmlReport.write(report, results);
        }
        return results.stream().anyMatch(Main::hasViolations) ? VIOLATIONS_FOUND : 0;
    }

    /** Returns false if a request has failed. */
    private boolean eureka() {
        EurekaPolling polling = new EurekaPolling(plan);
        Peer eureka = new EurekaPeer();
        try (ClientLoops loop = new ClientLoops(1)) {
            servers.addOptions(List.of("--eureka-namespace=public"));
            List<MeasuredServer> measured = new ArrayList<>(List.of(servers.server(eureka.wire(), loop)));
            if (eureka.missing().isEmpty()) {
                measured.add(servers.started(
                        eureka.name(),
                        eureka.wire(),
                        loop,
                        () -> eureka.launch(1).get(0),
                        eureka.launch(1)));
            } else {
                System.err.println(eureka.name() + " is not compared: " + eureka.missing());
            }
            servers.awaitListening();
            Result result = printed(polling.run(measured, progress(EurekaPolling.NAME)));
            return Stream.of(result.server(), result.baseline())
                    .filter(Objects::nonNull)
                    .flatMap(series -> series.rounds().stream())
                    .allMatch(round -> round.figures().getOrDefault(Figure.REFUSED, 0.0) == 0);
        } finally {
            servers.stop();
        }
    }

    /** Measures a client library against the main port of a server. */
    private interface LibraryRun {
        void run(String server) throws IOException;
    }

    private void measureLibrary(LibraryRun run) throws IOException {
        try (ClientLoops loop = new ClientLoops(1)) {
            servers.addOptions(List.of("--startup-grace=0"));
            InetSocketAddress main =
                    servers.server(new HttpProtocol(Security.NONE), loop).address();
            servers.awaitListening();
            run.run(main.getHostString() + ':' + main.getPort());
        } finally {
            servers.stop();
        }
    }

    private void tenfold() throws IOException {
        Tenfold tenfold = new Tenfold();
        try (ClientLoops loops = new ClientLoops(clientLoops)) {
            servers.addOptions(tenfold.serverOptions());
            MeasuredServer usual = servers.server(tenfold.wire(), loops);
            MeasuredServer large = servers.server(tenfold.wire(), loops);
            servers.awaitListening();
            tenfold.run(usual, large, plan, System.out::println);
        } finally {
            servers.stop();
        }
    }

    private Security security() {
        try {
            return Security.of(tlsAuthority, token);
        } catch (SSLException | IllegalArgumentException unusable) {
            throw new BenchException(
                    "--tls-ca: " + tlsAuthority + " (expected: a PEM file of certificates): " + unusable.getMessage(),
                    unusable);
        }
    }

    private void checkOther() {
        if (other == null) {
            return;
        }
        if (StreamsRun.NAME.equals(workload)) {
            throw new BenchException("--vs with streams (expected: peers --work streams-10k to compare servers)");
        }
        if (other.equals(MeasuredServer.CEILING)) {
            checkCeiling();
        } else if (!other.equals(PLAIN) && !Files.isRegularFile(Path.of(other))) {
            throw new BenchException("--vs: " + other + " (expected: ceiling, plain or the path of a server jar)");
        }
    }

    private void prepareSlowPushes() {
        Path file = plan.slowPushes();
        if (file == null) {
            return;
        }
        if (!Set.of("churn", StreamsRun.NAME).contains(workload)
                || other != null
                || !servers.canBeRepeated()
                || !Files.exists(Path.of("/proc/self/schedstat"))) {
            throw new BenchException("--slow-pushes (expected: churn or streams on Linux, without --vs and --nodes)");
        }
        if (Files.isDirectory(file) || !Files.isWritable(file.toAbsolutePath().resolveSibling("."))) {
            throw new BenchException("--slow-pushes: " + file + " (expected: a file in a writable directory)");
        }
        servers.addJvmOptions(SlowPushes.JVM_OPTIONS);
    }

    private void checkCeiling() {
        if (tlsAuthority != null && servers.tlsFiles() == null) {
            throw new BenchException("--vs: ceiling with --tls-ca (expected: also --server-arg=--tls-cert=FILE and"
                    + " --server-arg=--tls-key=FILE, which the ceiling uses, too)");
        }
    }

    static boolean hasViolations(Result result) {
        Spread violations = result.server().spreads().get(Figure.VIOLATIONS);
        return violations != null && violations.max() > 0;
    }

    private Result printed(Result result) {
        Table.of(result).forEach(System.out::println);
        printJson(result);
        return result;
    }

    private void printJson(Result result) {
        if (printsJson) {
            System.out.println(JsonLine.of(result));
        }
    }

    private List<Workload> workloads(WireProtocol wire) {
        List<Workload> possible = Workloads.over(wire, servers.canBeRepeated(), servers.areCluster());
        if ("all".equals(workload)) {
            return possible;
        }
        if (Growth.NAME.equals(workload)) {
            return List.of();
        }
        Workload wanted = Workloads.named(workload)
                .orElseThrow(() -> new BenchException("workload: " + workload + " (expected: "
                        + Workloads.all().stream().map(Workload::name).toList()
                        + ", growth, tenfold, all, streams, peers, eureka, sdk, sdk-names or jmh)"));
        if (!wanted.runsOver(wire)) {
            List<String> suitable = WIRES.stream()
                    .filter(name -> wanted.runsOver(wire(name, Security.NONE)))
                    .toList();
            throw new BenchException(
                    "--wire: " + wireName + " with " + workload + " (expected: " + String.join(" or ", suitable) + ')');
        }
        if (!possible.contains(wanted)) {
            throw new BenchException("workload: " + workload + " with --wire=" + wireName
                    + (servers.canBeRepeated() ? "" : " and --nodes") + " (expected: "
                    + possible.stream().map(Workload::name).toList() + ')');
        }
        return List.of(wanted);
    }

    /** Growth compares servers of different load, and needs a protocol with pushes. */
    private boolean includesGrowth(WireProtocol wire) {
        boolean possible = wire.hasPushes();
        if (Growth.NAME.equals(workload) && !possible) {
            throw new BenchException(
                    "workload: growth with --wire=" + wireName + " (expected: --wire=native or --wire=nacos)");
        }
        return possible && (Growth.NAME.equals(workload) || "all".equals(workload));
    }

    private List<Result> growth(Growth.Dimension dimension, WireProtocol wire) {
        try (ClientLoops loops = new ClientLoops(clientLoops)) {
            List<MeasuredServer> sizes = new ArrayList<>();
            for (int i = 0; i < Growth.SIZES; i++) {
                sizes.add(servers.server(wire, loops));
            }
            servers.awaitListening();
            return new Growth(progress(Growth.NAME)).run(dimension, sizes, plan);
        } finally {
            servers.stop();
        }
    }

    /** Each workload gets new servers, so that the heap left by one does not affect the next. */
    private Result run(Workload each, WireProtocol wire) {

        try (ClientLoops loops = new ClientLoops(clientLoops)) {
            MeasuredServer server = servers.server(wire, loops);
            MeasuredServer otherServer = otherServer(each, wire, loops);
            servers.awaitListening();
            if (otherServer != null) {
                warnOfDifferentJvms(server, otherServer);
                if (!AlternatingRounds.canAlternate(each, plan)) {
                    System.err.println(
                            "warning: the servers run one after the other, so the first meets colder clients");
                }
            }
            return new Comparison(server, otherServer, progress(each.name())).run(each, plan);
        } finally {
            servers.stop();
        }
    }

    static void warnOfDifferentJvms(MeasuredServer one, MeasuredServer other) {
        Set<String> different =
                Sets.symmetricDifference(new JvmTools(one.pid()).options(), new JvmTools(other.pid()).options());
        if (one.pid() != 0 && !different.isEmpty()) {
            System.err.println(
                    "warning: only one of the two servers has the JVM options " + String.join(" ", different));
        }
    }

    private @Nullable MeasuredServer otherServer(Workload each, WireProtocol wire, ClientLoops loops) {
        if (other == null) {
            return null;
        }
        return switch (other) {
            case MeasuredServer.CEILING -> each.hasCeiling() ? servers.ceiling(wire, loops) : null;
            case PLAIN -> servers.plain(wire(Security.NONE), loops);
            default -> servers.otherJar(Path.of(other), wire, loops);
        };
    }

    private WireProtocol wire(Security security) {
        return wire(wireName, security);
    }

    private static WireProtocol wire(String name, Security security) {
        return switch (name) {
            case "native" -> new NativeProtocol(security);
            case "nacos" -> new NacosProtocol(security);
            case "http" -> new HttpProtocol(security);
            default -> throw new BenchException("--wire: " + name + " (expected: native, nacos or http)");
        };
    }

    /** Prints a line about each round. */
    static BiConsumer<MeasuredServer, Round> progress(String name) {
        return (server, round) -> System.err.println(name + ' ' + server.name() + "  " + Table.summary(round));
    }
}
