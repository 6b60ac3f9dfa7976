// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench;

import io.roster.bench.ceiling.CeilingOptions;
import io.roster.bench.ceiling.CeilingServer;
import io.roster.bench.load.BenchException;
import io.roster.bench.process.FreePort;
import io.roster.bench.process.ProgramFile;
import io.roster.bench.process.ServerData;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.WireProtocol;
import io.roster.bench.workload.Launcher;
import io.roster.bench.workload.MeasuredServer;
import io.roster.server.security.tls.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Starts and stops the servers that are measured. Used by one thread. */
final class Servers {
    /** The name of the server of {@code --vs FILE}. */
    static final String OTHER_JAR = "other jar";

    /**
     * Settings of every server that the harness starts. The limits are high enough for all workloads. The server
     * connects only to instances on this machine. Snapshots and protections keep their defaults. They are environment variables because a server
     * ignores those it does not know, so servers of other versions start, too. {@code --server-arg} and the harness's own
     * environment override them.
     */
    private static final Map<String, String> SETTINGS = Map.ofEntries(
            Map.entry("ROSTER_CHECKED_NETWORKS", "127.0.0.0/8"),
            Map.entry("ROSTER_REQUESTS_PER_SECOND", "1000000000"),
            Map.entry("ROSTER_MAX_CONNECTS_PER_SECOND", "1000000"),
            Map.entry("ROSTER_MAX_CONNECTIONS", "1000000"),
            Map.entry("ROSTER_CONNECTIONS_PER_ADDRESS", "1000000"),
            Map.entry("ROSTER_STREAMS_PER_ADDRESS", "1000000"),
            Map.entry("ROSTER_MAX_HTTP_CONNECTIONS", "100000"),
            Map.entry("ROSTER_INSTANCES_PER_CLIENT", "10000000"),
            Map.entry("ROSTER_SUBSCRIPTIONS_PER_CLIENT", "1000000"),
            Map.entry("ROSTER_MAX_SERVICES", "10000000"),
            Map.entry("ROSTER_MAX_INSTANCES", "100000000"),
            Map.entry("ROSTER_MAX_QUEUED_COMMANDS", "10000000"));

    @Option(
            names = "--server-jar",
            paramLabel = "FILE",
            description = "Jar of the measured server. Default: the jar of this build.")
    private @Nullable Path serverJar;

    @Option(
            names = "--server-arg",
            paramLabel = "ARGUMENT",
            description = "Option for the server, such as --event-loops=2. Repeatable.")
    private List<String> serverArguments = new ArrayList<>();

    @Option(
            names = "--main-port",
            description = "gRPC clients of the measured server use its main port. Not with --nodes.")
    private boolean isOnMainPort;

    @Option(
            names = "--jvm-arg",
            paramLabel = "ARGUMENT",
            description = "Option for the JVM of every server, such as -Xmx1g. Repeatable.")
    private List<String> jvmArguments = new ArrayList<>();

    @Option(
            names = "--profile",
            paramLabel = "FILE",
            description = "Record the measured server with JDK Flight Recorder into this file.")
    private @Nullable Path profile;

    @Option(
            names = "--nodes",
            paramLabel = "COUNT",
            description =
                    "Start a cluster of so many servers and measure the first. Subscribers of fanout and churn connect"
                            + " to the second one. Default: 1.")
    private int nodes = 1;

    @Option(
            names = "--ceiling-loops",
            paramLabel = "COUNT",
            description = "Event loops of the ceiling server. Default: one for every two processors.")
    private int ceilingLoops = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    private final List<ServerProcess> started = new ArrayList<>();

    /** The next servers get these options, too. */
    void addOptions(List<String> options) {
        serverArguments.addAll(0, options);
    }

    /** The JVMs of the next servers get these options, too. */
    void addJvmOptions(List<String> options) {
        jvmArguments.addAll(0, options);
    }

    /** Whether a cluster is started. */
    boolean areCluster() {
        return nodes > 1;
    }

    /** Whether a workload can start further servers with the same options. */
    boolean canBeRepeated() {
        return nodes == 1;
    }

    /** Starts the server to measure, or its cluster. */
    MeasuredServer server(WireProtocol wire, ClientLoops loops) {
        return nodes == 1
                ? started("roster", wire, loops, launcher(wire))
                : cluster("roster", jar(), profilerArguments(), wire, loops);
    }

    /** Starts servers of this build. */
    private Launcher launcher(WireProtocol wire) {
        return () -> launchServer(isOnMainPort ? 0 : wire.portOffset(), jar(), profilerArguments(), serverArguments);
    }

    /** Starts one server of this build, or a cluster. The caller must stop them. */
    List<ServerProcess> launch(WireProtocol wire, int count) {
        return count == 1
                ? List.of(launcher(wire).launch())
                : launchCluster(jar(), List.of(), wire, clusterPorts(count));
    }

    /** The same for another jar. */
    List<ServerProcess> launch(Path jar, WireProtocol wire, int count) {
        return count == 1
                ? List.of(launchServer(wire.portOffset(), jar, List.of(), serverArguments))
                : launchCluster(jar, List.of(), wire, clusterPorts(count));
    }

    /** The lowest port leads a new Raft log. So the measured server is always a follower, like that of most clients. */
    private static List<Integer> clusterPorts(int count) {
        return FreePort.several(count).stream()
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    private List<ServerProcess> launchCluster(Path jar, List<String> profiler, WireProtocol wire, List<Integer> ports) {
        List<ServerProcess> processes = new ArrayList<>();
        for (int port : ports) {
            processes.add(launchServer(
                    wire.portOffset(), jar, processes.isEmpty() ? profiler : List.of(), member(ports, port)));
        }
        return processes;
    }

    private MeasuredServer cluster(String name, Path jar, List<String> profiler, WireProtocol wire, ClientLoops loops) {
        List<Integer> ports = clusterPorts(nodes);
        List<ServerProcess> processes = launchCluster(jar, profiler, wire, ports);
        Launcher replaceLast = () -> {
            processes.get(nodes - 1).close();
            return launchServer(wire.portOffset(), jar, List.of(), member(ports, ports.get(nodes - 1)));
        };
        return started(name, wire, loops, replaceLast, processes);
    }

    private List<String> member(List<Integer> ports, int port) {
        String members = ports.stream().map(each -> "127.0.0.1:" + each).collect(Collectors.joining(","));
        List<String> arguments = new ArrayList<>(serverArguments);
        arguments.add("--cluster-members=" + members);
        arguments.add("--cluster-port=" + port);
        return arguments;
    }

    /** Starts the same server without {@code --server-arg} and {@code --main-port}. */
    MeasuredServer plain(WireProtocol wire, ClientLoops loops) {
        return started("plain", wire, loops, () -> launchServer(wire.portOffset(), jar(), List.of(), List.of()));
    }

    /** Starts the server of another jar with the same options, or as many of them as this build has. */
    MeasuredServer otherJar(Path jar, WireProtocol wire, ClientLoops loops) {
        return areCluster()
                ? cluster(OTHER_JAR, jar, List.of(), wire, loops)
                : started(
                        OTHER_JAR, wire, loops, () -> launchServer(wire.portOffset(), jar, List.of(), serverArguments));
    }

    /**
     * Starts a server that only returns recorded responses, with the certificate of the measured server. In place of the
     * other members of a cluster, it gets followers that receive its changes and ignore them.
     */
    MeasuredServer ceiling(WireProtocol wire, ClientLoops loops) {
        List<Integer> followers = new ArrayList<>();
        for (int i = 1; areCluster() && i < nodes; i++) {
            ServerProcess follower = launchCeiling(wire, List.of());
            started.add(follower);
            followers.add(follower.address().getPort());
        }
        return started(MeasuredServer.CEILING, wire, loops, () -> launchCeiling(wire, followers));
    }

    /** The certificate and the key in the options of the measured server; null if there are none. */
    @Nullable
    TlsFiles tlsFiles() {
        Path certificate = serverFile("--tls-cert=");
        Path key = serverFile("--tls-key=");
        return certificate == null || key == null
                ? null
                : new TlsFiles(certificate, key, null, TlsFiles.ClientAuth.NONE);
    }

    private @Nullable Path serverFile(String option) {
        return serverArguments.stream()
                .filter(argument -> argument.startsWith(option))
                .map(argument -> Path.of(argument.substring(option.length())))
                .findFirst()
                .orElse(null);
    }

    /** Starts a server that {@link #stop} will end. */
    private MeasuredServer started(String name, WireProtocol wire, ClientLoops loops, Launcher launcher) {
        return started(name, wire, loops, launcher, List.of(launcher.launch()));
    }

    /** Takes over servers that {@link #stop} will end. The first is measured; subscribers connect to the second one. */
    MeasuredServer started(
            String name, WireProtocol wire, ClientLoops loops, Launcher launcher, List<ServerProcess> members) {
        started.addAll(members);
        ServerProcess first = members.get(0);
        ServerProcess second = members.get(Math.min(1, members.size() - 1));
        return new MeasuredServer(name, wire, first.address(), second.address(), loops, first.pid(), launcher, members);
    }

    private ServerProcess launchServer(
            int portOffset, Path jar, List<String> moreJvmArguments, List<String> arguments) {
        int port = FreePort.withNeighbour(WireProtocol.GRPC_OFFSET);
        List<String> jvm = new ArrayList<>(jvmArguments);
        jvm.addAll(moreJvmArguments);
        List<String> options = new ArrayList<>(List.of("--bind=127.0.0.1", "--port=" + port));
        options.addAll(arguments);
        Map<String, String> settings = new HashMap<>(SETTINGS);

        settings.put("ROSTER_DATA_DIR", ServerData.of(port).toString());
        return ServerProcess.launchRoster(jar, jvm, options, settings, port + portOffset);
    }

    private List<String> profilerArguments() {
        return profile == null
                ? List.of()
                : List.of("-XX:StartFlightRecording=settings=profile,dumponexit=true,filename=" + profile);
    }

    /** Starts a ceiling server, which the caller must stop. */
    ServerProcess launchCeiling(WireProtocol wire, List<Integer> followers) {
        int port = FreePort.withNeighbour(CeilingOptions.UPLOAD_OFFSET);
        List<String> command = new ArrayList<>(jvmArguments);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), CeilingServer.class.getName()));
        boolean isHttp = wire.portOffset() != WireProtocol.GRPC_OFFSET;
        command.addAll(
                new CeilingOptions(port, ceilingLoops, isHttp, followers, ServerData.of(port), tlsFiles()).arguments());
        return ServerProcess.launch(command, Map.of(), port, ProgramFile.path());
    }

    /** Waits until all started servers accept connections. */
    void awaitListening() {
        started.forEach(ServerProcess::awaitListening);
    }

    /** Stops all started servers. */
    void stop() {
        started.forEach(ServerProcess::end);
        started.forEach(ServerProcess::close);
        started.clear();

        ServerData.delete();
    }

    private Path jar() {
        List<Path> places = new ArrayList<>();
        if (serverJar != null) {
            places.add(serverJar);
        } else {
            Path here = ProgramFile.directory();
            places.add(here.resolve("roster-server.jar"));
            places.add(here.resolve("../../server/target/roster-server.jar").normalize());
            places.add(Path.of("server/target/roster-server.jar"));
            places.add(Path.of("../server/target/roster-server.jar"));
        }
        return places.stream()
                .filter(Files::isRegularFile)
                .findFirst()
                .orElseThrow(() -> new BenchException(
                        "--server-jar: none of " + places + " exists (expected: the file of a server jar)"));
    }
}
