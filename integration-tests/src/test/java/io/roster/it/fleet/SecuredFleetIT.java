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
import io.roster.it.fixture.manual.DocumentedProxy;
import io.roster.it.fixture.server.ServerProgram;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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
                    InetSocketAddress address = new InetSocketAddress(SecuredCluster.ip(member), port);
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
        fleet.firewall.separate(SecuredCluster.ip(2), Firewall.NETWORK + Firewall.PROXY);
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
            fleet.firewall.steerTo(SecuredCluster.ip(Math.floorMod(member - 1, Members.SIZE)));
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

    /**
     * To the minority, the other members and their providers look as if they had crashed. As a lone survivor, it sends no
     * Nacos client away, so the majority lists those only for their grace periods. The partition ends before that.
     */
    @Test
    void partitionThatRejectsPackets() throws Exception {
        int member = 2;
        List<Application> sdks = fleet.begin();
        fleet.startAt(member, Access.NACOS_JAVA, Access.NACOS_GO);
        fleet.startAt(0, Access.NACOS_GO);
        awaitFirstProbes();
        fleet.watchMembers();
        for (Application each : fleet.applicationsAt(Members.without(member))) {
            fleet.firewall.reject(SecuredCluster.ip(member), each.provider().ip);
        }
        for (int other : Members.without(member)) {
            fleet.firewall.reject(SecuredCluster.ip(member), SecuredCluster.ip(other));
        }
        String peer = "https://" + SecuredCluster.ip(0) + ":8848";
        List<String> curl = List.of(DebianProgram.find("curl"), "-v", "--noproxy", "*", "--max-time", "5", peer);
        assertThatThrownBy(() -> Commands.outputOf(new ProcessBuilder(Firewall.on(member + 1, curl))))
                .hasMessageContaining("Connection refused");
        outlast(Stopwatch.createStarted(), PAST_NODE_LOSS_GRACE.plus(PAST_GRACE_PERIOD));
        assertThatThrownBy(() -> cluster.at(member).get("/health/quorum")).hasMessageContaining("503");
        assertThat(fleet.applicationsAt(Members.without(member))).containsAll(sdks);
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

    private void isolate(int member) throws IOException {
        for (int other : Members.without(member)) {
            fleet.firewall.separate(SecuredCluster.ip(member), SecuredCluster.ip(other));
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
        command.add("--server=" + cluster.atHttpsPort(proxy).url());
        command.add("--ca=" + proxy.certificate());
        command.add("--token-file=" + cluster.operatorTokenFile());
        return ExternalProgram.start(command);
    }

    private static void outlast(Stopwatch fault, Duration length) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(length.minus(fault.elapsed()).toMillis());
    }
}
