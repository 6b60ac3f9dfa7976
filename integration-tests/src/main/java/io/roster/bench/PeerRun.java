// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench;

import io.roster.bench.load.BenchException;
import io.roster.bench.peer.Peer;
import io.roster.bench.peer.PeerTable;
import io.roster.bench.peer.PeerWork;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.result.Result;
import io.roster.bench.result.Series;
import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.NacosProtocol;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.Security;
import io.roster.bench.wire.WireProtocol;
import io.roster.bench.workload.AlternatingRounds;
import io.roster.bench.workload.Launcher;
import io.roster.bench.workload.MeasuredServer;
import io.roster.bench.workload.Plan;
import io.roster.bench.workload.Workload;
import io.roster.bench.workload.Workloads;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code roster-bench peers}: the same work on Roster and on the registries that a user could choose instead. Used by one thread. */
final class PeerRun {

    static final String NAME = "peers";

    /** Columns that are left out with others. */
    private static final Map<String, List<String>> VARIANTS =
            Map.of("nacos-no-delay", List.of("nacos"), "ceiling-nacos", List.of("ceiling", "roster-nacos"));

    private static final String STREAMS_WORKLOAD = "churn";

    /** Scripts for earlier releases may name these. */
    private static final List<String> FORMER_PEERS = List.of("consul", "zookeeper", "eureka");

    /** The grace period for which Roster's client library asks. */
    private static final long GRACE_PERIOD_MS = 5_000;

    @Option(
            names = "--work",
            paramLabel = "WORK",
            split = ",",
            description = "Compare only this work (peers only): register, fresh-register, query, config-reads,"
                    + " fanout, idle, kill, startup, outage, durable, cluster, streams-1k, streams-10k or"
                    + " streams-100k. Default: all.")
    private List<String> work = List.of();

    @Option(
            names = "--without",
            paramLabel = "PEER",
            split = ",",
            description =
                    "Leave out these columns (peers only): roster-nacos, ceiling, ceiling-nacos, nacos, nacos-no-delay, r-nacos or"
                            + " etcd. Default: none.")
    private List<String> without = List.of();

    @Option(
            names = "--program",
            paramLabel = "PEER=FILE",
            description = "The program of nacos (nacos-server.jar), r-nacos or etcd (peers only). Repeatable."
                    + " Default: the one on the PATH.")
    private Map<String, Path> programs = Map.of();

    private boolean isComplete = true;

    /** A build of Roster with the clients of one protocol. */
    private record Roster(String name, WireProtocol wire, IntFunction<List<ServerProcess>> launcher) implements Peer {

        @Override
        public String missing() {
            return "";
        }

        @Override
        public List<ServerProcess> launch(int nodes) {
            return launcher.apply(nodes);
        }
    }

    /** The no-op server, for the rows of many streams. */
    private record Ceiling(String name, WireProtocol wire, Servers servers) implements Peer {
        @Override
        public String missing() {
            return "";
        }

        @Override
        public List<ServerProcess> launch(int nodes) {
            return List.of(servers.launchCeiling(wire, List.of()));
        }

        @Override
        public String substitute(String workload) {
            return workload.equals(STREAMS_WORKLOAD) ? "" : "-";
        }
    }

    /** Does all work and prints the table. Returns false if a registry did not finish its work. */
    boolean run(Plan plan, Servers servers, @Nullable Path otherJar, int clientLoops, Consumer<Result> afterTable) {
        Collection<List<PeerWork>> chosen = chosenWork();
        List<Peer> peers = installed(servers, otherJar);
        if (chosen.stream().noneMatch(steps -> steps.get(0).workload().equals(STREAMS_WORKLOAD))) {
            peers.removeIf(Ceiling.class::isInstance);
        }
        PeerTable table = new PeerTable(peers.stream().map(Peer::name).toList());
        List<Result> results = new ArrayList<>();
        for (List<PeerWork> steps : chosen) {
            // New servers, so that the memory left by earlier work has no effect.
            try (ClientLoops loops = new ClientLoops(clientLoops)) {
                List<MeasuredServer> started = start(steps, peers, servers, loops);
                for (PeerWork step : steps) {
                    Map<String, String> substitutes = peers.stream()
                            .collect(Collectors.toMap(Peer::name, peer -> peer.substitute(step.workload())));
                    List<MeasuredServer> working = started.stream()
                            .filter(server -> "".equals(substitutes.get(server.name())))
                            .toList();
                    for (MeasuredServer each : working) {
                        if (each.isCeiling()) {
                            each.uploadResponses(
                                    () -> servers.launch(each.wire(), 1).get(0),
                                    workload(step),
                                    plan.orElse(step.sizes()));
                        }
                    }
                    List<Result> measured = run(workload(step), plan.orElse(step.sizes()), working);
                    // The table comes up to an hour later, and never if the run is stopped.
                    table.add(step, measured.stream().map(Result::server).toList(), substitutes)
                            .forEach(System.err::println);
                    results.addAll(measured);
                }
            } catch (BenchException failure) {
                report(steps.get(0).name(), failure);
            } finally {
                servers.stop();
            }
        }
        table.lines().forEach(System.out::println);
        results.forEach(afterTable);
        return isComplete;
    }

    private void report(String name, BenchException failure) {
        System.err.println(name + " is not compared completely: " + failure.getMessage());
        isComplete = false;
    }

    /** The steps of each work. */
    private Collection<List<PeerWork>> chosenWork() {
        Map<String, List<PeerWork>> all = PeerWork.all().stream()
                .collect(Collectors.groupingBy(PeerWork::name, LinkedHashMap::new, Collectors.toList()));
        checkKnown("--work", work, all.keySet());
        if (!work.isEmpty()) {
            all.keySet().retainAll(work);
        }
        return all.values();
    }

    private static void checkKnown(String option, Collection<String> given, Collection<String> known) {
        if (!known.containsAll(given)) {
            throw new BenchException(option + ": " + given + " (expected: some of " + known + ')');
        }
    }

    private List<Peer> installed(Servers servers, @Nullable Path otherJar) {
        WireProtocol own = new NativeProtocol(Security.NONE, GRACE_PERIOD_MS);
        WireProtocol nacos = new NacosProtocol(Security.NONE);
        List<Peer> all = new ArrayList<>();
        all.add(new Roster("roster", own, nodes -> servers.launch(own, nodes)));
        if (otherJar != null) {
            all.add(new Roster(Servers.OTHER_JAR, own, nodes -> servers.launch(otherJar, own, nodes)));
        }
        all.add(new Ceiling(MeasuredServer.CEILING, own, servers));
        all.add(new Roster("roster-nacos", nacos, nodes -> servers.launch(nacos, nodes)));
        all.add(new Ceiling(MeasuredServer.CEILING + "-nacos", nacos, servers));
        all.addAll(Peer.others(programs));
        List<String> names = Stream.concat(all.stream().map(Peer::name), FORMER_PEERS.stream())
                .toList();
        checkKnown("--without", without, names);
        checkKnown("--program", programs.keySet(), names);
        List<Peer> installed = new ArrayList<>();
        for (Peer peer : all) {
            if (without.contains(peer.name())
                    || VARIANTS.getOrDefault(peer.name(), List.of()).stream().anyMatch(without::contains)) {
                continue;
            }
            if (peer.missing().isEmpty()) {
                installed.add(peer);
            } else {
                System.err.println(peer.name() + " is not compared: " + peer.missing());
            }
        }
        return installed;
    }

    private static Workload workload(PeerWork step) {
        return Workloads.named(step.workload()).orElseThrow();
    }

    private List<Result> run(Workload workload, Plan plan, List<MeasuredServer> servers) {
        long startedNs = System.nanoTime();
        List<Series> series = new AlternatingRounds(
                        Main.progress(workload.name()), failure -> report(workload.name(), failure))
                .run(workload, plan, servers);
        double seconds = (System.nanoTime() - startedNs) / 1e9;
        List<Result> results = new ArrayList<>();
        for (int i = 0; i < series.size(); i++) {
            String wire = servers.get(i).wire().name();
            results.add(new Result(NAME + ' ' + workload.name(), wire, plan.used(), series.get(i), null, seconds));
        }
        return results;
    }

    /**
     * Starts the servers that do any of the steps, one registry after the other, so that no election suffers. A registry that
     * does not start is left out.
     */
    private List<MeasuredServer> start(List<PeerWork> steps, List<Peer> peers, Servers servers, ClientLoops loops) {
        int nodes = steps.get(0).nodes();

        List<MeasuredServer> started = new ArrayList<>();
        for (Peer peer : peers) {
            if (steps.stream()
                    .noneMatch(step -> workload(step).runsOver(peer.wire())
                            && step.sizes().isPossibleOver(peer.wire())
                            && peer.substitute(step.workload()).isEmpty())) {
                continue;
            }
            Launcher another = () -> peer.launch(1).get(0);
            List<ServerProcess> members = new ArrayList<>();
            try {
                members.addAll(peer.launch(nodes));
                members.forEach(ServerProcess::awaitListening);
                started.add(servers.started(
                        peer.name(), peer.wire(), loops, another, nodes == 1 ? members : peer.followerFirst(members)));
            } catch (BenchException failure) {
                members.forEach(ServerProcess::close);
                report(steps.get(0).name(), new BenchException(peer.name() + ": " + failure.getMessage(), failure));
            }
        }
        if (started.size() > 1 && started.get(1).name().equals(Servers.OTHER_JAR)) {
            Main.warnOfDifferentJvms(started.get(0), started.get(1));
        }
        return started;
    }
}
