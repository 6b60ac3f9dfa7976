// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Programs that were written for an earlier version of the SDK still compile and run. */
@SuppressWarnings("deprecation")
final class FormerNamesTest {
    @Test
    void graceIsTheGracePeriod() {
        assertThat(RosterClient.builder()
                        .servers("127.0.0.1:9848")
                        .grace(Duration.ofSeconds(7))
                        .settings()
                        .gracePeriodMs())
                .isEqualTo(7_000);
    }

    @Test
    void anInstanceWithSevenValuesIsEphemeral() {
        assertThat(new Instance("10.0.0.7", 8080, "DEFAULT", 1, true, true, Map.of()))
                .isEqualTo(Instance.of("10.0.0.7", 8080));
    }

    @Test
    void aGuardedListIsSelfPreserving() {
        assertThat(new InstanceList(List.of(), Set.of(InstanceList.Condition.SELF_PRESERVING)).isGuarded())
                .isTrue();
        assertThat(new InstanceList(List.of(), Set.of()).isGuarded()).isFalse();
    }
}
