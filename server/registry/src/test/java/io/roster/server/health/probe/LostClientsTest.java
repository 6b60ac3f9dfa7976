// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import static io.roster.server.fixture.InstanceText.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.report.RemovalReason;
import io.roster.server.fixture.HeartbeatClient;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import io.roster.server.health.probe.ProbeResult.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the server learns by connecting to the instances of lost clients. */
class LostClientsTest {

    private static final String A = "10.0.0.1:80";

    private final TestRegistry node = TestRegistry.withLoops(2);
    private final FakeProber prober = new FakeProber(node);

    @BeforeEach
    void start() {
        prober.start(node.executor(), CheckPeers.NONE);
    }

    private StreamClient connected(String address) {
        StreamClient client = node.provider("p", 5_000);
        client.registers("orders", address);
        return client;
    }

    @Test
    void aCrashedProgramIsRemovedAtOnce() {
        StreamClient client = connected(A);
        node.advance(2_000);
        prober.answers(A, Outcome.REFUSED);
        client.losesStream();
        node.advance(40);
        assertThat(node.list("orders")).isEmpty();
        assertThat(node.clients().count()).isZero();
        assertThat(node.registry().stats().removed()).containsEntry(RemovalReason.CRASHED, 1L);
    }

    @Test
    void clientsThatHaveLeftDoNotDelayTheFirstConnectionToOthers() {
        for (int i = 0; i < 2_000; i++) {
            StreamClient brief = connected("10.0.0.2:80");
            node.settle();
            brief.leaves();
        }
        connected(A);

        node.advance(2_500);

        assertThat(prober.probes()).containsExactly(A);
    }

    @Test
    void aBrokenConnectionCausesNoPush() {
        SubscriberClient subscriber = node.reader("s");
        subscriber.subscribes("orders");
        StreamClient client = connected(A);
        node.advance(2_000);
        int before = subscriber.received().size();
        client.losesStream();
        node.advance(4_900);
        assertThat(subscriber.received()).hasSize(before);
        node.advance(200);
        assertThat(node.list("orders")).isEmpty();
    }

    @Test
    void withoutAnAnswerTheGracePeriodCounts() {
        StreamClient client = connected(A);
        node.advance(2_000);
        prober.answers(A, Outcome.NO_ANSWER);
        client.losesStream();
        node.advance(4_900);
        assertThat(node.list("orders")).containsExactly(A);
        node.advance(200);
        assertThat(node.list("orders")).isEmpty();
    }

    @Test
    void aProgramThatHasNeverAcceptedAConnectionIsNotAsked() {
        prober.answers(A, Outcome.REFUSED);
        StreamClient client = connected(A);
        node.advance(200_000);
        assertThat(prober.probes()).hasSize(3);
        client.losesStream();
        node.advance(4_900);
        assertThat(prober.probes()).isEmpty();
        assertThat(node.list("orders")).containsExactly(A);
    }

    @Test
    void crashDetectionResetsNoConnection() {
        StreamClient client = connected(A);
        node.advance(100_000);
        client.losesStream();
        node.advance(1_000);

        assertThat(prober.closings()).containsExactly(Prober.Closing.NORMAL);
    }

    @Test
    void oneConnectionIsEnoughForAllServicesOfAProgram() {
        StreamClient client = node.provider("p", 5_000);
        IntStream.range(0, 50).forEach(i -> client.registers("s" + i, A));
        node.advance(100_000);
        assertThat(prober.probes()).hasSize(1);
        client.registers("later", A);
        node.advance(100_000);
        assertThat(prober.probes()).isEmpty();
        client.losesStream();
        node.advance(1_000);
        assertThat(prober.probes()).hasSize(1);
    }

    @Test
    void allAddressesOfAProgramMustRefuse() {
        StreamClient client = node.provider("p", 5_000);
        client.registers("orders", A, "10.0.0.1:81");
        node.advance(2_000);
        prober.answers(A, Outcome.REFUSED);
        client.losesStream();
        node.advance(1_000);
        assertThat(node.list("orders")).hasSize(2);
    }

    @Test
    void theCheckNoneKeepsTheServerFromConnecting() {
        StreamClient client = node.provider("p", 5_000);
        client.registers("orders", at(A, Map.of(HealthCheck.KEY, "none")));
        node.advance(100_000);
        client.losesStream();
        node.advance(1_000);
        assertThat(prober.probes()).isEmpty();
        assertThat(node.list("orders")).containsExactly(A);
    }

    @Test
    void anInstanceWithoutHeartbeatsIsRemovedIfItRefusesConnections() {
        HeartbeatClient client = node.beater("b");
        client.registers("orders", A);
        node.advance(10_000);
        prober.answers(A, Outcome.REFUSED);
        node.advance(5_100);
        assertThat(node.list("orders")).isEmpty();
    }

    @Test
    void anInstanceWithoutHeartbeatsStaysHealthyWhileItAcceptsConnections() {
        HeartbeatClient client = node.beater("b");
        client.registers("orders", A);
        node.advance(10_000);
        prober.probes();
        node.advance(19_000);
        assertThat(prober.probes()).as("one at each check").hasSize(3);
        assertThat(node.list("orders")).containsExactly(A);
        node.advance(1_100);
        assertThat(node.list("orders")).isEmpty();
    }

    @Test
    void anInstanceWithoutHeartbeatsAndWithoutAnswerIsUnhealthy() {
        HeartbeatClient client = node.beater("b");
        client.registers("orders", A);
        node.advance(10_000);
        prober.answers(A, Outcome.NO_ANSWER);
        node.advance(7_000);
        assertThat(node.list("orders")).containsExactly(A + " unhealthy");
        client.beats("orders", A);
        prober.answers(A, Outcome.PASSED);
        node.advance(1_000);
        assertThat(node.list("orders")).containsExactly(A);
    }

    private List<StreamClient> many(int count, long gracePeriodMs) {
        List<StreamClient> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            StreamClient client = node.provider("p" + i, gracePeriodMs);
            client.registers("orders", "10.0." + i / 250 + '.' + i % 250 + ":80");
            clients.add(client);
        }
        node.advance(5_000);
        prober.probes();
        return clients;
    }

    @Test
    void oneCrashAmongThousandsOfMissingClientsIsFoundAtALimitedRate() {
        List<StreamClient> clients = many(3_000, 5_000);
        node.advance(5_000);
        prober.probes();
        prober.answers("10.0.11.249:80", Outcome.REFUSED);
        clients.forEach(StreamClient::losesStream);
        node.advance(900);
        assertThat(prober.probes()).hasSize(1_000);
        node.advance(2_000);
        assertThat(node.list("orders")).hasSize(2_999);
    }

    @Test
    void aThousandCrashesAreFoundAtOnce() {
        List<StreamClient> clients = many(1_000, 5_000);
        prober.allAnswer(Outcome.REFUSED);
        clients.forEach(StreamClient::losesStream);
        node.advance(100);
        assertThat(node.list("orders")).isEmpty();
    }

    @Test
    void selfPreservationDoesNotKeepCrashedPrograms() {
        List<StreamClient> clients = many(20, 0);
        prober.allAnswer(Outcome.REFUSED);
        clients.forEach(StreamClient::losesStream);
        node.advance(100);
        assertThat(node.list("orders")).isEmpty();
    }

    /** As without connections: see {@code SelfPreservationTest}. */
    @Test
    void selfPreservationEndsLittleByLittleIfNoProgramAnswers() {
        List<StreamClient> clients = many(100, 0);
        prober.allAnswer(Outcome.NO_ANSWER);
        clients.forEach(StreamClient::losesStream);
        node.advance(1);
        List<Integer> sizes = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            node.advance(10_000);
            sizes.add(node.list("orders").size());
        }
        assertThat(sizes).isSortedAccordingTo(Comparator.reverseOrder());
        assertThat(sizes.get(0)).isBetween(40, 50);
        assertThat(sizes.get(2)).isBetween(20, 35);
        node.advance(10_000);
        assertThat(node.list("orders")).isEmpty();
        assertThat(node.registry().stats().heldRemovals()).isZero();
    }

    @Test
    void selfPreservationHoldsForOneWindowEvenIfThePortsAccept() {
        List<StreamClient> clients = many(20, 0);
        clients.forEach(StreamClient::losesStream);
        node.advance(30_000);
        assertThat(node.list("orders")).hasSizeBetween(4, 7);
        node.advance(35_000);
        assertThat(node.list("orders")).isEmpty();
        assertThat(node.registry().stats().heldRemovals()).isZero();
        assertThat(node.registry().stats().heldServices()).isZero();
    }

    @Test
    void aClientIsNotTestedAgainIfItsHealthCheckHasAnotherPort() {
        StreamClient client = node.provider("p", 5_000);
        client.registers("orders", at(A, Map.of(HealthCheck.KEY, "tcp;port=81")));
        node.advance(2_000);
        assertThat(prober.probes()).contains("10.0.0.1:81");
        prober.allAnswer(Outcome.NO_ANSWER);
        client.registers("later", at(A, Map.of(HealthCheck.KEY, "tcp;port=81")));
        node.advance(100_000);
        prober.answers("10.0.0.1:81", Outcome.REFUSED);
        client.losesStream();
        node.advance(40);
        assertThat(node.list("later")).isEmpty();
    }

    /** A client without a session, as those of Nacos. */
    private StreamClient nacos() {
        StreamClient client = node.providerWithoutSession("n");
        client.registers("orders", A);
        node.advance(2_000);
        return client;
    }

    /** The Python client registers again up to 30 s after it has connected. */
    @Test
    void aLostNacosClientStaysFor40SecondsWhileItsProgramAnswers() {
        nacos().losesStream();

        node.advance(39_900);
        assertThat(node.list("orders")).containsExactly(A);
        node.advance(200);
        assertThat(node.list("orders")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"REFUSED, 0, 40", "NO_ANSWER, 0, 3100", "REFUSED, 10000, 3100"})
    void itIsRemovedWhenItsProgramDoesNotAnswer(Outcome outcome, long livesMs, long withinMs) {
        nacos().losesStream();
        node.advance(livesMs);
        prober.answers(A, outcome);

        node.advance(withinMs);

        assertThat(node.list("orders")).isEmpty();
    }

    @Test
    void whatItsProgramDoesOnItsNextConnectionCounts() {
        nacos().losesStream();
        node.advance(5_000);

        nacos().deregisters("orders", A);
        node.advance(3_100);

        assertThat(node.list("orders")).isEmpty();
    }

    @Test
    void aNacosClientThatLeavesInOrderIsRemovedAtOnce() {
        nacos().leaves();
        node.settle();

        assertThat(node.list("orders")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 12, 1_000})
    void selfPreservationLastsForItsWholeWindow(int size) {
        List<StreamClient> clients = many(size, 0);
        prober.allAnswer(Outcome.NO_ANSWER);
        clients.forEach(StreamClient::losesStream);

        node.advance(30_000);
        assertThat(node.list("orders")).hasSizeGreaterThanOrEqualTo(size / 4);
        node.advance(24_000);
        assertThat(node.list("orders")).isNotEmpty();
    }
}
