// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A new cluster passes {@code /health/quorum} only when it tolerates the failure of a member. */
@Tag("cluster")
@Timeout(300)
class FormingClusterTest extends LetteredServers {

    @Test
    void theProbePassesWhenAllMembersVote() {
        hasFiles = false;
        start("AB", "ABC");
        eventually(() -> assertThat(readiness('A')).isEqualTo(200));
        assertThat(health('A', "quorum")).isEqualTo(503);

        start("C", "ABC");
        eventually(() -> assertThat(health('A', "quorum")).isEqualTo(200));
        assertThat(members('A').getDurableLog().getVotersList()).containsExactlyInAnyOrderElementsOf(names("ABC"));

        stop("C");
        eventually(() -> site('A').publish("a", "first"));
        eventually(() -> assertThat(health('A', "quorum")).isEqualTo(200));
    }
}
