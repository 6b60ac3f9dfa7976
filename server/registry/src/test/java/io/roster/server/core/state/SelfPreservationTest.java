// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.command.HeldRemovalsDecision;
import io.roster.server.core.model.SelfPreservationLimits;
import io.roster.server.core.model.View;
import io.roster.server.core.report.HeldRemovals;
import io.roster.server.fixture.HeartbeatClient;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.RecordedAck;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestLimits;
import io.roster.server.fixture.TestRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The numbers and the rare cases of self-preservation, with its default limits. The common cases are in
 * {@code transcripts/self-preservation}.
 */
class SelfPreservationTest {

    private static final String ORDERS = "orders";

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final List<StreamClient> providers = new ArrayList<>();

    @Test
    void removalsBeyondHalfOfTheServiceAreHeld() {
        providers(20);
        lose(0, 10);
        assertThat(node.list(ORDERS)).hasSize(10);
        assertThat(node.snapshot(ORDERS).isSelfPreserving()).isFalse();
        lose(10, 20);
        assertThat(node.list(ORDERS)).hasSize(10);
        assertThat(node.snapshot(ORDERS).isSelfPreserving()).isTrue();
        assertThat(node.registry().stats().heldRemovals()).isEqualTo(10);
        assertThat(node.registry().stats().selfPreservationActivations()).isEqualTo(1);
        assertThat(node.operator().heldRemovals())
                .containsExactly(new HeldRemovals(InstanceText.service(ORDERS), 20, 0, 10, 0, false));
        assertThat(node.operator().claims(ORDERS)).hasSize(10).allMatch(ClaimView::isHeld);
    }

    @Test
    void heldInstancesAreRemovedLittleByLittleWithinTheWindow() {
        providers(20);
        lose(0, 20);
        List<Integer> sizes = new ArrayList<>();
        for (int second = 0; second < 60; second += 5) {
            node.advance(5_000);
            sizes.add(node.list(ORDERS).size());
        }
        assertThat(sizes).containsExactly(10, 9, 8, 7, 6, 5, 5, 4, 3, 2, 1, 0);
        assertThat(node.snapshot(ORDERS).isSelfPreserving()).isFalse();
        assertThat(node.registry().stats().claims()).isZero();
        assertThat(node.registry().stats().heldServices()).isZero();
        assertThat(node.registry().stats().heldRemovals()).isZero();
    }

    @Test
    void disconnectsAndDeregistrationsLowerTheExpectedNumber() {
        providers(24);
        lose(0, 2);
        providers.subList(2, 7).forEach(StreamClient::leaves);
        IntStream.range(7, 12).forEach(i -> providers.get(i).deregisters(ORDERS, address(i)));
        node.settle();
        // 14 of 24 instances are expected and 12 are alive, so 5 more may be removed.
        lose(12, 17);
        assertThat(node.snapshot(ORDERS).isSelfPreserving()).isFalse();
        lose(17, 18);
        assertThat(node.snapshot(ORDERS).isSelfPreserving()).isTrue();
        assertThat(node.list(ORDERS)).hasSize(7);
    }

    @Test
    void heldInstancesCanBeDeregistered() {
        HeartbeatClient client = node.beater("b");
        IntStream.range(0, 20).forEach(i -> client.registers(ORDERS, address(i)));
        node.advance(15_000);
        assertThat(node.registry().stats().heldRemovals()).isEqualTo(10);
        IntStream.range(0, 20)
                .forEach(i -> assertThat(settled(client.deregisters(ORDERS, address(i))))
                        .isTrue());
        assertThat(node.registry().stats().claims()).isZero();
        assertThat(node.registry().stats().heldRemovals()).isZero();
    }

    @Test
    void aNewRegistrationReplacesAHeldOneOfTheSameAddress() {
        providers(10);
        lose(0, 10);
        node.provider("other").registers(ORDERS, InstanceText.at(address(9)).withWeight(3));
        node.settle();
        assertThat(node.list(ORDERS)).contains(address(9) + " weight 3.0").hasSize(5);
        assertThat(node.registry().stats().heldRemovals()).isEqualTo(4);
    }

    @Test
    void afterTheWindowTheNextLossIsComparedWithTheRemainingInstances() {
        providers(20);
        lose(0, 10);
        node.advance(60_000);
        lose(10, 20);
        assertThat(node.list(ORDERS)).hasSize(5);
        assertThat(node.registry().stats().heldRemovals()).isEqualTo(5);
    }

    @Test
    void anEarlierLossDoesNotShortenTheWindowOfTheNextOne() {
        providers(20);
        lose(0, 10);
        node.advance(25_000);
        lose(10, 20);
        node.advance(45_000);
        assertThat(node.list(ORDERS)).isNotEmpty();
        node.advance(20_000);
        assertThat(node.list(ORDERS)).isEmpty();
    }

    @Test
    void ifAllHeartbeatsStopOnlyHalfOfTheInstancesBecomeUnhealthy() {
        HeartbeatClient client = node.beater("b");
        IntStream.range(0, 20).forEach(i -> client.registers(ORDERS, address(i)));
        node.advance(15_000);
        assertThat(node.list(ORDERS))
                .hasSize(20)
                .filteredOn(each -> each.endsWith("unhealthy"))
                .hasSize(10);
        node.advance(120_000);
        assertThat(node.registry().stats().claims()).isZero();
        assertThat(node.registry().stats().heldServices()).isZero();
        assertThat(node.clients().count()).isZero();
    }

    @Test
    void eachViewOfTheListShowsWhetherSelfPreservationIsActive() {
        providers(20);
        SubscriberClient reader = node.reader("r");
        reader.subscribes(ORDERS);
        SubscriberClient ofOneCluster = node.reader("c");
        View view = View.of(List.of("other"), false);
        ofOneCluster.subscribes(ORDERS, view);
        lose(0, 20);
        assertThat(reader.mirror(ORDERS).isSelfPreserving()).isTrue();
        assertThat(ofOneCluster.mirror(ORDERS, view).isSelfPreserving()).isTrue();
        node.advance(60_000);
        assertThat(reader.mirror(ORDERS).isSelfPreserving()).isFalse();
        assertThat(ofOneCluster.mirror(ORDERS, view).isSelfPreserving()).isFalse();
    }

    @Test
    void switchingHealthChecksOffEndsSelfPreservationForMissingHeartbeats() {
        HeartbeatClient client = node.beater("b");
        IntStream.range(0, 20).forEach(i -> client.registers(ORDERS, address(i)));
        node.advance(15_000);
        node.switchHealthChecks(false);
        node.advance(5_000);
        assertThat(node.registry().stats().heldRemovals()).isZero();
        assertThat(node.list(ORDERS)).hasSize(20);
    }

    @Test
    void switchingTheHealthCheckOfTheServiceOffEndsSelfPreservation() {
        HeartbeatClient client = node.beater("b");
        IntStream.range(0, 20).forEach(i -> client.registers(ORDERS, address(i)));
        node.advance(15_000);
        node.operator().switchesCheck(ORDERS, false);
        node.advance(5_000);
        assertThat(node.registry().stats().heldRemovals()).isZero();
    }

    @Test
    void afterAnOperatorRemovesHeldInstancesNoFurtherRemovalsAreHeld() {
        providers(20);
        lose(0, 14);
        assertThat(node.list(ORDERS)).hasSize(10);
        assertThat(settled(node.operator().resolves(ORDERS, HeldRemovalsDecision.REMOVE)))
                .isTrue();
        assertThat(node.list(ORDERS)).hasSize(6);
        assertThat(node.snapshot(ORDERS).isSelfPreserving()).isFalse();
        lose(14, 20);
        assertThat(node.list(ORDERS)).isEmpty();
    }

    @Test
    void theDecisionToRemoveIsValidForOneWindow() {
        providers(40);
        lose(0, 25);
        node.operator().resolves(ORDERS, HeldRemovalsDecision.REMOVE);
        node.advance(60_000);
        lose(25, 40);
        assertThat(node.list(ORDERS)).hasSize(8);
        assertThat(node.registry().stats().heldRemovals()).isEqualTo(8);
    }

    @Test
    void heldInstancesWithoutHeartbeatsBecomeUnhealthyWhenAnOperatorDecidesToRemoveThem() {
        HeartbeatClient client = node.beater("b");
        IntStream.range(0, 20).forEach(i -> client.registers(ORDERS, address(i)));
        node.advance(15_000);
        node.operator().resolves(ORDERS, HeldRemovalsDecision.REMOVE);
        node.settle();
        assertThat(node.list(ORDERS)).hasSize(20).allMatch(each -> each.endsWith("unhealthy"));
        node.advance(15_000);
        assertThat(node.list(ORDERS)).isEmpty();
    }

    @Test
    void aDecisionWithoutHeldRemovalsIsRefused() {
        providers(20);
        assertThat(settled(node.operator().resolves(ORDERS, HeldRemovalsDecision.KEEP)))
                .isFalse();
        assertThat(settled(node.operator().resolves("unknown", HeldRemovalsDecision.REMOVE)))
                .isFalse();
    }

    @Test
    void aClientThatReconnectsBeforeItsOldStreamEndsIsNotLost() {
        providers(20);
        List<StreamClient> former = List.copyOf(providers);
        IntStream.range(0, 20).forEach(this::returns);
        former.forEach(StreamClient::disconnects);
        node.settle();
        assertThat(node.list(ORDERS)).hasSize(20);
        assertThat(node.registry().stats().selfPreservationActivations()).isZero();
        assertThat(node.registry().stats().claims()).isEqualTo(20);
    }

    @Test
    void aShareOfOneSwitchesSelfPreservationOff() {
        TestRegistry unprotected = new TestRegistry(1, TestLimits.with(new SelfPreservationLimits(1, 1, 60_000)));
        StreamClient provider = unprotected.provider("p");
        IntStream.range(0, 20).forEach(i -> provider.registers(ORDERS, address(i)));
        unprotected.settle();
        provider.disconnects();
        unprotected.settle();
        assertThat(unprotected.list(ORDERS)).isEmpty();
    }

    @Test
    void manyServicesAreReleasedInSlices() {
        for (int p = 0; p < 5; p++) {
            providers.add(node.provider("p" + p));
        }
        IntStream.range(0, 2_500)
                .forEach(s ->
                        IntStream.range(0, 10).forEach(i -> providers.get(s % 5).registers("s" + s, address(i))));
        node.settle();
        lose(0, 5);
        assertThat(node.registry().stats().heldRemovals()).isEqualTo(12_500);
        node.advance(61_000);
        assertThat(node.registry().stats().heldRemovals()).isZero();
        assertThat(node.registry().stats().heldServices()).isZero();
    }

    private void providers(int count) {
        IntStream.range(0, count).forEach(i -> {
            providers.add(node.provider("p" + i));
            providers.get(i).registers(ORDERS, address(i));
        });
        node.settle();
    }

    private void returns(int i) {
        providers.set(i, node.provider("p" + i));
        providers.get(i).registers(ORDERS, address(i));
        node.settle();
    }

    private void lose(int from, int to) {
        providers.subList(from, to).forEach(StreamClient::disconnects);
        node.settle();
    }

    private boolean settled(RecordedAck answer) {
        node.settle();
        return answer.isOk();
    }

    private static String address(int i) {
        return "10.0.0." + i + ":80";
    }
}
