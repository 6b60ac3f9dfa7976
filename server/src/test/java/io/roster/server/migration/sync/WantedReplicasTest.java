// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which copies each side gets, with a clock that is turned by hand. */
class WantedReplicasTest {
    private static final Instance ONE = Instance.of("127.0.0.9", 1);
    private static final Map<InstanceKey, Instance> WITH = Map.of(ONE.key(), ONE);
    private static final Map<InstanceKey, Instance> WITHOUT = Map.of();

    private final WantedReplicas copies = new WantedReplicas(Map.of());
    private long bridgedUntilMs;
    private long nowMs;

    /** Returns the sides that get a copy. */
    private String after(long ms, Map<InstanceKey, Instance> here, @Nullable Map<InstanceKey, Instance> there) {
        nowMs += ms;
        copies.update(here, there, key -> bridgedUntilMs, nowMs);
        return ((copies.here().isEmpty() ? "" : "here") + (copies.there().isEmpty() ? "" : " there")).strip();
    }

    @Test
    void aCopyEndsWithItsOriginal() {
        assertThat(after(0, WITHOUT, WITH)).isEqualTo("here");
        assertThat(after(1, WITHOUT, WITHOUT)).isEmpty();
        assertThat(after(1, WITH, WITHOUT)).isEqualTo("there");
        assertThat(after(1, WITHOUT, WITHOUT)).isEmpty();
    }

    @Test
    void copiesStayDuringACutAndUntilClientsHadTimeToReturn() {
        after(0, WITHOUT, WITH);
        assertThat(after(600_000, WITHOUT, null)).isEqualTo("here");
        copies.onConnection(nowMs);
        assertThat(after(WantedReplicas.RETURN_MS - 1, WITHOUT, WITHOUT)).isEqualTo("here");
        assertThat(after(1, WITHOUT, WITHOUT)).isEmpty();
    }

    @Test
    void anInstanceThatHasReturnedEndsAtOnceAgain() {
        after(0, WITHOUT, WITH);
        copies.onConnection(nowMs);
        after(1, WITHOUT, WITHOUT);
        after(1, WITHOUT, WITH);
        assertThat(after(1, WITHOUT, WITHOUT)).isEmpty();
    }

    @Test
    void aBridgeHoldsUntilTheInstanceHasArrived() {
        bridgedUntilMs = 1;
        assertThat(after(0, WITHOUT, WITH)).isEqualTo("here there");
        assertThat(after(100_000, WITHOUT, WITHOUT)).isEqualTo("here there");
        assertThat(after(30_000, WITH, WITHOUT)).isEqualTo("there");
        assertThat(after(1, WITHOUT, WITHOUT)).isEmpty();
    }

    @Test
    void aLaterRequestBuildsTheBridgeForTheWayBack() {
        bridgedUntilMs = 1;
        after(0, WITHOUT, WITH);
        after(1, WITH, WITHOUT);
        bridgedUntilMs = 2;
        after(1, WITH, WITHOUT);
        assertThat(after(1, WITHOUT, WITHOUT)).isEqualTo("here there");
    }

    @Test
    void aBridgeEndsIfTheInstanceNeverArrives() {
        bridgedUntilMs = 1;
        after(0, WITH, WITHOUT);
        after(1, WITHOUT, WITHOUT);
        assertThat(after(WantedReplicas.RETURN_MS - 1, WITHOUT, WITHOUT)).isEqualTo("here there");
        assertThat(after(1, WITHOUT, WITHOUT)).isEmpty();
    }

    /** The Go client registers on its new connection before it closes the former one. */
    @Test
    void anInstanceThatArrivesBeforeItHasLeftKeepsItsCopyThere() {
        bridgedUntilMs = 1;
        after(0, WITHOUT, WITH);
        bridgedUntilMs = 0;
        assertThat(after(1, WITH, WITH)).isEqualTo("here there");
        assertThat(after(500, WITH, WITHOUT)).isEqualTo("there");
    }

    @Test
    void aReplicaOutlastsTheStaleRegistrationThatAClusterStillLists() {
        after(0, WITH, WITH);
        copies.keepBesideStale(WITH.keySet(), nowMs);

        copies.keepBesideStale(WITH.keySet(), nowMs + 185_000);
        assertThat(copies.there()).isEqualTo(WITH);

        copies.keepBesideStale(WITH.keySet(), nowMs + WantedReplicas.STALE_MS);
        assertThat(copies.there()).isEmpty();
    }

    @Test
    void aProgramThatRegistersOnBothSidesGetsNoLastingCopyThere() {
        assertThat(after(0, WITH, WITH)).isEqualTo("here");
        after(1, WITHOUT, WITH);
        after(1, WITH, WITH);
        assertThat(after(WantedReplicas.RETURN_MS, WITH, WITH)).isEqualTo("here");
    }
}
