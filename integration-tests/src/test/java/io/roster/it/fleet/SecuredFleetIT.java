// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Stopwatch;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The proxy or a member fails, while all providers keep running. */
@Tag("secured")
class SecuredFleetIT extends SecuredEvents {

    /** Longer than the default of that grace period and the time to detect the fault together. */
    private static final Duration PAST_PARTITION_GRACE = Duration.ofSeconds(80);

    private static final Duration PROXY_OUTAGE = Duration.ofSeconds(20);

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
}
