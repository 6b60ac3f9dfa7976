// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Instance;
import io.roster.server.health.probe.ProbeResult;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DepartedInstancesTest {
    private static final Instance ONE = Instance.of("127.0.0.9", 1);

    @ParameterizedTest
    @CsvSource({"PASSED, true, true", "NOT_RUN, true, true", "NO_ANSWER, true, false", "REFUSED, false, false"})
    void aProbeDecidesHowLongAnInstanceStays(
            ProbeResult.Outcome outcome, boolean staysAtFirst, boolean staysWithoutSource) {
        DepartedInstances departed = new DepartedInstances(
                key -> CompletableFuture.completedFuture(new ProbeResult(outcome, "", 0)), () -> {});
        departed.update(Set.of(), Map.of(ONE.key(), ONE), 0);
        departed.update(Set.of(), Map.of(), 0);

        departed.update(Set.of(), Map.of(), WantedReplicas.RETURN_MS - 1);
        assertThat(departed.all().containsKey(ONE.key())).isEqualTo(staysAtFirst);
        departed.update(Set.of(), null, WantedReplicas.RETURN_MS);
        assertThat(departed.all().containsKey(ONE.key())).isEqualTo(staysWithoutSource);
        departed.update(Set.of(), Map.of(), WantedReplicas.RETURN_MS);
        assertThat(departed.all()).isEmpty();
    }
}
