// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.TrafficRules;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Members apply a traffic rule at different times. */
class LateRuleTest {

    private final TestCluster cluster = new TestCluster(2, new Random(1));

    @Test
    void membersAgreeOnAnInstanceWhoseServerDidNotHaveTheRuleYet() {
        long aheadMs = cluster.node(0).loops().get(0).wallClockMs()
                - cluster.node(1).loops().get(0).wallClockMs();
        cluster.node(aheadMs > 0 ? 1 : 0).loops().setWallClock(Math.abs(aheadMs));
        Map<String, String> rule = Map.of(TrafficRules.SLOW_START, "1h");
        cluster.node(0).beater("old").registers("s", "127.0.0.1:80");
        cluster.settle();
        cluster.node(1).operator().declares("s", rule);
        cluster.node(0).beater("new").registers("s", "127.0.0.2:80");
        cluster.settle();
        assertThat(cluster.node(1).list("s")).contains("127.0.0.2:80 weight 0.2");

        cluster.node(0).operator().declares("s", rule);
        cluster.settle();

        assertThat(cluster.node(1).list("s")).isEqualTo(cluster.node(0).list("s"));
    }
}
