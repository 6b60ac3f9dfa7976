// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.Instance;
import io.roster.client.InstanceList;
import io.roster.client.ServiceName;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BalancerTest {
    private Balancer balancer = new Balancer(0);

    @Test
    void newClientsBeginWithDifferentInstances() {
        InstanceList list = of(weighted(1, 1), weighted(2, 1), weighted(3, 1));

        assertThat(IntStream.range(0, 200)
                        .map(any -> new Balancers()
                                .next(ServiceName.of("shop", "pay"), list)
                                .orElseThrow()
                                .port()))
                .contains(1, 2, 3);
    }

    @Test
    void theFirstChoiceFollowsTheWeightsAndEveryRoundIsExact() {
        InstanceList list = of(weighted(1, 1), weighted(2, 4), weighted(3, 2));
        List<Integer> round = List.of(1, 2, 2, 2, 2, 3, 3);
        for (int i = 0; i < 7; i++) {
            balancer = new Balancer((i + 0.5) / 7);

            assertThat(picks(7, list)).startsWith(round.get(i)).containsExactlyInAnyOrderElementsOf(round);
            assertThat(picks(7, list)).containsExactlyInAnyOrderElementsOf(round);
        }
    }

    @Test
    void theRotationContinuesFromTheFirstChoice() {
        balancer = new Balancer(0.5);

        assertThat(balancer.next(of())).isEmpty();
        assertThat(picks(6, of(weighted(1, 1), weighted(2, 1), weighted(3, 1)))).containsExactly(2, 3, 1, 2, 3, 1);
        assertThat(picks(1, of(weighted(1, 1)))).containsExactly(1);
    }

    @Test
    void picksInstancesInProportionToTheirWeights() {
        assertThat(picks(7, of(weighted(1, 5), weighted(2, 1), weighted(3, 1)))).containsExactly(1, 1, 2, 1, 3, 1, 1);
    }

    @Test
    void neverPicksWeightZero() {
        assertThat(picks(10, of(weighted(1, 0), weighted(2, 0.1)))).containsOnly(2);
        assertThat(balancer.next(of(weighted(1, 0)))).isEmpty();
    }

    @Test
    void picksOnlyHealthyInstances() {
        assertThat(picks(10, of(weighted(1, 1), sick(2)))).containsOnly(1);
        assertThat(balancer.next(of(sick(2)))).isEmpty();
    }

    @Test
    void picksUnhealthyInstancesTooIfTheServiceIsProtected() {
        InstanceList list =
                new InstanceList(List.of(weighted(1, 1), sick(2)), Set.of(InstanceList.Condition.PROTECTED));

        assertThat(picks(4, list)).containsExactly(1, 2, 1, 2);
    }

    @Test
    void aChangedListContinuesTheRotation() {
        assertThat(picks(1, of(weighted(1, 1), weighted(2, 1)))).containsExactly(1);

        assertThat(picks(2, of(weighted(1, 1), weighted(2, 1), sick(3)))).containsExactly(2, 1);
    }

    private List<Integer> picks(int times, InstanceList list) {
        return IntStream.range(0, times)
                .mapToObj(any -> balancer.next(list).orElseThrow().port())
                .toList();
    }

    private static InstanceList of(Instance... instances) {
        return new InstanceList(List.of(instances), Set.of());
    }

    private static Instance weighted(int port, double weight) {
        return Instance.builder("10.0.0.1", port).weight(weight).build();
    }

    private static Instance sick(int port) {
        return Instance.builder("10.0.0.1", port).healthy(false).build();
    }
}
