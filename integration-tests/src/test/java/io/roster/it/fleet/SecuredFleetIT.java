// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Stopwatch;
import com.google.common.io.Closer;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.DocumentedProxy;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.reference.Wait;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The events of the manual's secured cluster behind its proxy. They run one after another on one {@link SecuredFleet}.
 * In none of them may a living provider leave any list. The logs stay in {@code target/secured}.
 */
@Tag("secured")
@Isolated("clients must fail over within their grace periods, which an overloaded machine does not allow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecuredFleetIT {

    // Each is longer than the default of that grace period and the time to detect the fault together.
    private static final Duration PAST_GRACE_PERIOD = Duration.ofSeconds(7);
    private static final Duration PAST_NODE_LOSS_GRACE = Duration.ofSeconds(20);
    private static final Duration PAST_PARTITION_GRACE = Duration.ofSeconds(80);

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
    void judge() throws IOException {
        fleet.firewall.endPartition();
        assertThat(fleet.end()).isEmpty();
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
        fleet.expectNewcomerServed(SecuredFleet.Access.SDK_WITH_TOKEN, fleet.proxy);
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

    @Test
    void rollingRestart() throws Exception {
        fleet.begin();
        for (int member : Members.ALL) {
            cluster.stop(member);
            cluster.start(List.of(member));
        }
    }

    @Test
    void crash() throws Exception {
        fleet.begin();
        int member = fleet.memberWithAllKinds();
        cluster.kill(member);
        try {
            workWithout(member, PAST_NODE_LOSS_GRACE);
        } finally {
            cluster.start(List.of(member));
        }
    }

    @Test
    void partition() throws Exception {
        fleet.begin();
        int member = fleet.memberWithAllKinds();
        isolate(member);
        workWithout(member, PAST_PARTITION_GRACE);
        // A check for readiness alone would have kept the member in rotation.
        cluster.at(member).get("/health/ready");
        assertThatThrownBy(() -> cluster.at(member).get("/health/quorum")).hasMessageContaining("503");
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
            for (SecuredFleet.Access access : SecuredFleet.Access.values()) {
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
        fleet.expectNewcomerServed(SecuredFleet.Access.SDK_WITH_PASSWORD, fleet.proxy);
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
