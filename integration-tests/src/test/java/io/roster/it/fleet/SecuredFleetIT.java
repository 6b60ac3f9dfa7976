// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Stopwatch;
import com.google.common.io.Closer;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.manual.DocumentedProxy;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.fleet.DyingProviders.Fate;
import io.roster.it.fleet.DyingProviders.Limit;
import io.roster.it.fleet.DyingProviders.Victim;
import io.roster.it.fleet.SecuredFleet.Application;
import io.roster.it.reference.Wait;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The events of the manual's secured cluster behind its proxy. They run one after another on one {@link SecuredFleet}.
 * In none of them may a living provider leave any list, and a call may fail only where the event allows it.
 * The logs stay in {@code target/secured}.
 */
@Tag("secured")
@Isolated("clients must fail over within their grace periods, which an overloaded machine does not allow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecuredFleetIT {

    // Each is longer than the default of that grace period and the time to detect the fault together.
    private static final Duration PAST_GRACE_PERIOD = Duration.ofSeconds(7);
    private static final Duration PAST_NODE_LOSS_GRACE = Duration.ofSeconds(20);
    private static final Duration PAST_PARTITION_GRACE = Duration.ofSeconds(80);

    /** A member learns which ports are open 1 to 3 s after a client has registered, and then tells the others. */
    private static final Duration PAST_FIRST_PROBE = Duration.ofSeconds(5);

    private static final Duration CRASH_DETECTION = Duration.ofSeconds(10);
    private static final Duration PROXY_OUTAGE = Duration.ofSeconds(20);

    /** From then on, a member counts as having been away for long. */
    private static final Duration LONG_ABSENCE = Duration.ofSeconds(60);

    /** Rows of the table in failures.md. */
    private static final Limit VANISHED = new Limit(Fate.VANISHES, 20);

    private static final Limit TAKEN = new Limit(Fate.TAKEN, 20, 30, 30);
    private static final Limit FROZEN = new Limit(Fate.FREEZES, 20, 30, 30);

    /** {@code -Droster.events=crash,partition} runs only these methods. */
    @RegisterExtension
    static final ExecutionCondition SELECTION = context -> {
        String events = System.getProperty("roster.events");
        boolean isSelected = events == null
                || context.getTestMethod()
                        .map(method -> List.of(events.split(",", -1)).contains(method.getName()))
                        .orElse(true);
        return isSelected
                ? ConditionEvaluationResult.enabled("selected")
                : ConditionEvaluationResult.disabled("not in roster.events");
    };

    private final Closer closer = Closer.create();
    private SecuredFleet fleet;
    private SecuredCluster cluster;

    @BeforeAll
    void start() throws Exception {
        Path runs = Files.createDirectories(Path.of("target", "secured").toAbsolutePath());
        fleet = new SecuredFleet(Files.createTempDirectory(runs, "run-"), closer);
        cluster = fleet.cluster;
    }

    @AfterEach
    void judge(TestInfo test) throws IOException {
        fleet.firewall.endPartition();
        assertThat(fleet.end(test.getTestMethod().orElseThrow().getName())).isEmpty();
    }

    @AfterAll
    void stop() throws IOException {
        closer.close();
    }

    @Test
    void packetsFromClientsToMembersAreDropped() throws IOException {
        for (int member : Members.ALL) {
            for (int port : List.of(8848, 9848)) {
                try (Socket socket = new Socket()) {
                    InetSocketAddress address = new InetSocketAddress(SecuredCluster.serviceIp(member), port);
                    assertThatThrownBy(() -> socket.connect(address, 300)).isInstanceOf(SocketTimeoutException.class);
                }
            }
        }
    }

    @Test
    void proxyReload() throws Exception {
        fleet.begin();
        ExternalProgram old = fleet.proxy.reload();
        fleet.expectNewcomerServed(Access.SDK_WITH_TOKEN, fleet.proxy);
        assertThat(old.awaitEnd(Duration.ZERO))
                .as("the end of a process with connections")
                .isFalse();
        old.stop();
        assertThat(old.awaitEnd(Timeouts.PROCESS)).isTrue();
        outlast(Stopwatch.createStarted(), PAST_GRACE_PERIOD);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void proxyRestart(int outageSeconds) throws Exception {
        fleet.begin();
        Stopwatch fault = Stopwatch.createStarted();
        fleet.proxy.stop();
        outlast(fault, Duration.ofSeconds(outageSeconds));
        fleet.proxy.start();
        outlast(fault, PAST_GRACE_PERIOD);
    }

    @Test
    void proxyRestartWhileAMemberDropsItsPackets() throws Exception {
        fleet.begin();
        Stopwatch fault = Stopwatch.createStarted();
        fleet.proxy.stop();
        fleet.firewall.separate(cluster.ip(2), Firewall.GATEWAY);
        outlast(fault, Duration.ofSeconds(2));
        fleet.proxy.start();
        outlast(fault, PAST_GRACE_PERIOD);
    }

    /** The service loses all its clients. One of them has a proxy of its own, which returns after the others. */
    @Test
    void proxyOutage() throws Exception {
        fleet.begin();
        fleet.start(fleet.proxy, Access.NACOS_GO, Access.NACOS_PYTHON);
        try (DocumentedProxy second = cluster.startProxy("haproxy", text -> text)) {
            List<Application> latecomer = fleet.start(second, Access.SDK_WITH_TOKEN);
            awaitFirstProbes();
            fleet.watchMembers();
            Stopwatch fault = Stopwatch.createStarted();
            fleet.proxy.stop();
            second.stop();
            outlast(fault, PROXY_OUTAGE);
            fleet.proxy.start();
            outlast(fault, PROXY_OUTAGE.multipliedBy(2));
            second.start();
            fleet.expectAllProvidersAt(Members.ALL);
            fleet.expectNewcomerServed(Access.SDK_WITH_TOKEN, second);
            fleet.stop(latecomer);
        }
    }

    /** The members notice the connections up to 10 s apart, which is longer than the SDK's grace period. */
    @Test
    void silentOutage() throws Exception {
        fleet.begin();
        fleet.start(fleet.proxy, Access.NACOS_GO);
        awaitFirstProbes();
        fleet.watchMembers();
        fleet.firewall.silence(fleet.proxy.tcpPort());
        outlast(Stopwatch.createStarted(), PROXY_OUTAGE.plus(PAST_GRACE_PERIOD));
    }

    @Test
    void providersDie() throws Exception {
        fleet.begin();
        try (DyingProviders pods = fleet.dyingProviders(Members.ALL)) {
            List<Victim> victims = pods.start(1, VANISHED, FROZEN, new Limit(Fate.MOST_TAKEN, 20, 30, 30));
            pods.strike(victims);
            pods.expectGone("all members run", victims);
        }
    }

    /** A node takes a member and providers with it. Those of the fleet's service have the manual's preStop hook. */
    @Test
    void nodeDrain() throws Exception {
        int member = 0;
        Application graceful = fleet.begin().get(member);
        try (DyingProviders pods = fleet.dyingProviders(Members.without(member))) {
            List<PodProvider> hooked = pods.startAt(member, kind -> Provider.SERVICE);
            List<Victim> victims = pods.start(member, new Limit(Fate.VANISHES, 25));
            // A Nacos client that has reconnected takes seconds to subscribe again.
            fleet.calls.allowFailures(access -> access.kind != ClientKind.SDK);
            fleet.firewall.dropNewConnections(cluster.ip(member), 7848);
            pods.strike(victims);
            Stopwatch drain = Stopwatch.createStarted();
            CompletableFuture<Process> exit = cluster.stop(member);
            try (ExternalProgram first = preStop(hooked.get(0));
                    ExternalProgram second = preStop(hooked.get(1))) {
                fleet.stop(List.of(graceful));
                exit.join();
                cluster.removePod(member);
                stopAfter(first, hooked.get(0));
                stopAfter(second, hooked.get(1));
            }
            try (ExternalProgram late = preStop(hooked.get(2))) {
                stopAfter(late, hooked.get(2));
            }
            pods.expectGone("its member has stopped", victims);

            victims = pods.start(1, VANISHED, TAKEN, FROZEN);
            outlast(drain, LONG_ABSENCE);
            pods.strike(victims);
            pods.expectGone("another member has stopped", victims);
        } finally {
            cluster.restartIfEnded(member);
        }
    }

    @Test
    void nodeLoss() throws Exception {
        int member = 1;
        fleet.begin();
        try (DyingProviders pods = fleet.dyingProviders(Members.without(member))) {
            List<Victim> victims = pods.start(member, new Limit(Fate.VANISHES, 70), new Limit(Fate.FREEZES, 70));
            pods.strike(victims);
            cluster.removePod(member);
            cluster.kill(member);
            Stopwatch loss = Stopwatch.createStarted();
            outlast(loss, PAST_NODE_LOSS_GRACE);
            // For leases, the partition grace comes on top.
            List<Victim> later = pods.start(
                    2,
                    new Limit(Fate.VANISHES, 20, 20, 80),
                    new Limit(Fate.TAKEN, 20, 30, 90),
                    new Limit(Fate.FREEZES, 20, 30, 90));
            pods.expectGone("its member's node is lost", victims);
            outlast(loss, LONG_ABSENCE);
            pods.strike(later);
            pods.expectGone("another member is unreachable", later);
        } finally {
            cluster.restartIfEnded(member);
        }
    }

    @Test
    void crashOfAMemberWhoseAddressVanishes() throws Exception {
        int member = 2;
        fleet.begin();
        try (DyingProviders pods = fleet.dyingProviders(Members.without(member))) {
            List<Victim> victims = pods.start(member, new Limit(Fate.VANISHES, 70));
            fleet.firewall.dropNewConnections(cluster.ip(member), 7848);
            pods.strike(victims);
            cluster.kill(member);
            cluster.removePod(member);
            pods.expectGone("its member is killed", victims);
        } finally {
            cluster.restartIfEnded(member);
        }
    }

    /** The member's address stays and refuses connections, which the C library of the others says in Chinese. */
    @Test
    void crashWithAChineseLocale() throws Exception {
        int member = 2;
        restart(Members.without(member), fleet.chineseLocale());
        fleet.begin();
        try (DyingProviders pods = fleet.dyingProviders(Members.without(member))) {
            List<Victim> victims = pods.start(member, new Limit(Fate.VANISHES, 20));
            pods.strike(victims);
            cluster.kill(member);
            pods.expectGone("its member has crashed", victims);
        } finally {
            cluster.restartIfEnded(member);
            restart(Members.without(member), Map.of());
        }
    }

    /**
     * Providers stop together with their member, while it is down, and as soon as it is back. Its consumers move to the
     * member that has just restarted.
     */
    @Test
    void deploymentDuringARollingRestart() throws Exception {
        fleet.begin();
        List<Application> starters = new ArrayList<>();
        for (int member : Members.ALL) {
            starters.addAll(fleet.startAt(member, Access.STARTER));
        }
        fleet.expectNews();
        // A Nacos client that has reconnected takes seconds to subscribe again.
        fleet.calls.allowFailures(access -> access.kind != ClientKind.SDK);
        for (int member : Members.ALL) {
            Application sdk = fleet.startAt(member, Access.SDK_WITH_TOKEN).get(0);
            fleet.firewall.steerTo(cluster.ip(Math.floorMod(member - 1, Members.SIZE)));
            CompletableFuture<Process> exit = cluster.stop(member);
            fleet.stop(List.of(sdk, starters.get(member)));
            exit.join();
            fleet.firewall.endSteering();
            List<Application> next = fleet.start(fleet.proxy, Access.SDK_WITH_TOKEN, Access.SDK_WITH_PASSWORD);
            fleet.stop(next.subList(0, 1));
            cluster.start(List.of(member));
            fleet.stop(next.subList(1, 2));
            fleet.startAt(member, member == 0 ? Access.NACOS_GO : Access.SDK_WITH_TOKEN);
        }
    }

    /** Providers die with their member. It restarts at once, and must not bring their instances back. */
    @Test
    void deploymentDuringACrash() throws Exception {
        int member = 1;
        Application stopping = fleet.begin().get(member);
        List<Application> dying = fleet.startAt(member, Access.STARTER, Access.NACOS_GO, Access.NACOS_PYTHON);
        awaitFirstProbes();
        List<Application> majority = fleet.applicationsAt(Members.without(member));

        fleet.calls.allowFailures(access -> true);
        cluster.kill(member);
        fleet.kill(dying);
        Instant missingSince = Instant.now();
        fleet.stop(List.of(stopping));
        cluster.start(List.of(member));
        fleet.startAt(member, Access.SDK_WITH_TOKEN, Access.NACOS_GO);
        fleet.expectNews();
        dying.forEach(each -> fleet.expectDropped(each.provider(), majority, missingSince, CRASH_DETECTION));

        fleet.calls.forbidFailures();
        outlast(Stopwatch.createStarted(), PAST_GRACE_PERIOD);
    }

    @Test
    void crash() throws Exception {
        int member = 0;
        fleet.begin();
        fleet.startAt(member, Access.SDK_WITH_TOKEN, Access.NACOS_JAVA, Access.NACOS_GO);
        fleet.expectNews();
        cluster.kill(member);
        try {
            workWithout(member, PAST_NODE_LOSS_GRACE);
        } finally {
            cluster.start(List.of(member));
        }
    }

    @Test
    void partition() throws Exception {
        int member = 0;
        fleet.begin();
        fleet.startAt(member, Access.NACOS_JAVA, Access.NACOS_GO, Access.NACOS_PYTHON);
        fleet.expectNews();
        isolate(member);
        workWithout(member, PAST_PARTITION_GRACE);
        // A check for readiness alone would have kept the member in rotation.
        cluster.at(member).get("/health/ready");
        assertThatThrownBy(() -> cluster.at(member).get("/health/quorum")).hasMessageContaining("503");
    }

    /** To the minority, the other members and their providers look as if they had crashed. Its clients move anyway. */
    @Test
    void partitionThatRejectsPackets() throws Exception {
        int member = 2;
        fleet.begin();
        fleet.startAt(member, Access.NACOS_JAVA, Access.NACOS_GO);
        fleet.startAt(0, Access.NACOS_GO);
        awaitFirstProbes();
        fleet.watchMembers();
        for (Application each : fleet.applicationsAt(Members.without(member))) {
            fleet.firewall.reject(cluster.ip(member), each.provider().ip);
        }
        for (int other : Members.without(member)) {
            fleet.firewall.reject(cluster.ip(member), cluster.ip(other));
        }
        String peer = "https://" + cluster.ip(0) + ":8848";
        List<String> curl = List.of(DebianProgram.find("curl"), "-v", "--noproxy", "*", "--max-time", "5", peer);
        assertThatThrownBy(() -> cluster.runAt(member, curl)).hasMessageContaining("Connection refused");
        outlast(Stopwatch.createStarted(), PAST_NODE_LOSS_GRACE.plus(PAST_GRACE_PERIOD));
        assertThatThrownBy(() -> cluster.at(member).get("/health/quorum")).hasMessageContaining("503");
        fleet.expectAllProvidersAt(Members.without(member));
    }

    @Test
    void withoutAnyQuorumHaproxyUsesTheReadyMembers() throws Exception {
        fleet.begin();
        int earlier = fleet.proxy.log().size();
        isolate(0);
        isolate(1);
        fleet.expect(
                "the failure of all checks for a quorum",
                () -> assertThat(fleet.proxy.log().stream().skip(earlier))
                        .anyMatch(line -> line.contains("'quorum' has no server available")));
        cluster.atHttpsPort(fleet.proxy).get("/health/ready");
        cluster.atTcpPort(fleet.proxy).get("/health/ready");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nginx", "haproxy"})
    void theManualsFileServesOperatorsAndApplications(String program) throws Exception {
        try (DocumentedProxy proxy = cluster.startProxy(program, text -> text);
                ExternalProgram members = command(proxy, "members");
                ExternalProgram watch = command(proxy, "watch", Provider.SERVICE)) {
            assertThat(cluster.atHttpsPort(proxy).get("/ui/")).contains("<title>Roster");
            assertThat(members.awaitEnd(Timeouts.PROCESS)).isTrue();
            assertThat(members.output()).anyMatch(line -> line.contains("Raft log: led by"));
            Wait.until("the first list", () -> watch.hasPrinted(line -> line.contains(" instances")));
            for (Access access : List.of(Access.SDK_WITH_TOKEN, Access.SDK_WITH_PASSWORD, Access.NACOS_JAVA)) {
                Provider provider = fleet.expectNewcomerServed(access, proxy);
                fleet.expect(
                        "the watch",
                        () -> assertThat(watch.output()).anyMatch(line -> line.contains(provider.ip + ':')));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"nginx,502", "haproxy,503"})
    void theManualsFileRejectsACertificateForAnotherName(String program, String status) throws Exception {
        try (DocumentedProxy proxy =
                cluster.startProxy(program, text -> text.replace("roster.example.com", "other.test"))) {
            assertThatThrownBy(() -> cluster.atHttpsPort(proxy).get("/ui/")).hasMessageContaining(status);
        }
    }

    private void awaitFirstProbes() throws InterruptedException {
        Stopwatch registered = Stopwatch.createStarted();
        fleet.expectNews();
        outlast(registered, PAST_FIRST_PROBE);
    }

    private void restart(List<Integer> members, Map<String, String> variables) throws IOException {
        for (int member : members) {
            cluster.stop(member).join();
            cluster.start(List.of(member), variables);
        }
    }

    /** Starts the hook of kubernetes.md. */
    private ExternalProgram preStop(PodProvider provider) {
        String hook = Document.read(Document.MANUAL.resolve("kubernetes.md")).blocks().stream()
                .flatMap(block -> block.text().lines())
                .filter(line -> line.contains("- roster drain "))
                .map(line -> line.strip().substring("- ".length()).replace("orders", provider.service))
                .findFirst()
                .orElseThrow();
        String roster = "roster() { %s \"$@\" %s; }; "
                .formatted(quoted(ServerProgram.with().command()), quoted(connectionOptions(fleet.proxy)));
        return ExternalProgram.start(List.of("env", "POD_IP=" + provider.ip, "sh", "-c", roster + hook));
    }

    private static String quoted(List<String> words) {
        return words.stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
    }

    /** Kubernetes stops a pod after its hook, whatever the result. */
    private void stopAfter(ExternalProgram hook, PodProvider provider) throws Exception {
        if (!hook.awaitEnd(Timeouts.PROCESS) || hook.exitCode() != 0) {
            fleet.report("the preStop hook of " + provider.ip + " has failed: " + hook);
        }
        TimeUnit.MILLISECONDS.sleep(SecuredFleet.CALLS_IN_FLIGHT.toMillis());
        provider.close();
    }

    private void isolate(int member) throws IOException {
        for (int other : Members.without(member)) {
            fleet.firewall.separate(cluster.ip(member), cluster.ip(other));
        }
    }

    private void workWithout(int member, Duration length) throws Exception {
        Stopwatch fault = Stopwatch.createStarted();
        // While the member is in rotation, it gets one of these writes in every attempt.
        fleet.expect("a series of writes through the proxy", () -> {
            for (int i = 0; i < 2 * Members.SIZE; i++) {
                fleet.publish(cluster.atHttpsPort(fleet.proxy));
                fleet.publish(cluster.atTcpPort(fleet.proxy));
            }
        });
        fleet.expectAllProvidersAt(Members.without(member));
        fleet.expectNewcomerServed(Access.SDK_WITH_PASSWORD, fleet.proxy);
        outlast(fault, length);
    }

    private ExternalProgram command(DocumentedProxy proxy, String... words) {
        List<String> command = new ArrayList<>(ServerProgram.with(words).command());
        command.addAll(connectionOptions(proxy));
        return ExternalProgram.start(command);
    }

    private List<String> connectionOptions(DocumentedProxy proxy) {
        return List.of(
                "--server=" + cluster.atHttpsPort(proxy).url(),
                "--ca=" + proxy.certificate(),
                "--token-file=" + cluster.operatorTokenFile());
    }

    private static void outlast(Stopwatch fault, Duration length) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(length.minus(fault.elapsed()).toMillis());
    }
}
