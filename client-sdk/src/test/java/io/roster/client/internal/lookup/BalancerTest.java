// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.Instance;
import io.roster.client.InstanceList;
import io.roster.client.ServiceName;
import io.roster.client.View;
import io.roster.client.internal.session.SubscriptionKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BalancerTest {
    private Balancer balancer = new Balancer(0);

    @Test
    void newClientsBeginWithDifferentInstances() {
        InstanceList list = of(weighted(1, 1), weighted(2, 1), weighted(3, 1));

        assertThat(IntStream.range(0, 200)
                        .map(any -> new Balancers()
                                .next(new SubscriptionKey(ServiceName.of("shop", "pay"), View.ALL), list)
                                .orElseThrow()
                                .port()))
                .contains(1, 2, 3);
    }

    @Test
    void equalWeightsTakeTurnsExactly() {
        balancer = new Balancer(-2);

        assertThat(balancer.next(of())).isEmpty();
        assertThat(picks(6, of(weighted(1, 0.1), weighted(2, 0.1), weighted(3, 0.1))))
                .containsExactly(2, 3, 1, 2, 3, 1);
    }

    @Test
    void threadsShareTheTurnsExactly() {
        InstanceList list = of(weighted(1, 1), weighted(2, 1), weighted(3, 1));

        assertThat(IntStream.range(0, 30_000)
                        .parallel()
                        .mapToObj(any -> balancer.next(list).orElseThrow())
                        .collect(Collectors.groupingBy(Instance::port, Collectors.counting())))
                .isEqualTo(Map.of(1, 10_000L, 2, 10_000L, 3, 10_000L));
    }

    @Test
    void everyRunOfChoicesFollowsTheWeights() {
        List<Integer> picks = picks(5_000, of(weighted(1, 1), weighted(2, 4), weighted(3, 2)));

        for (int from = 0; from + 70 <= picks.size(); from++) {
            List<Integer> run = picks.subList(from, from + 70);
            assertThat(Collections.frequency(run, 1)).isBetween(8, 12);
            assertThat(Collections.frequency(run, 2)).isBetween(38, 42);
        }
    }

    @Test
    void aChangeOfWeightsCausesNoBurst() {
        picks(4_000, of(weighted(1, 10_000), weighted(2, 1)));

        assertThat(picks(4, of(weighted(1, 1), weighted(2, 1)))).containsExactly(1, 2, 1, 2);
        assertThat(picks(6, of(weighted(1, 1), weighted(2, 2)))).contains(1, 2);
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
