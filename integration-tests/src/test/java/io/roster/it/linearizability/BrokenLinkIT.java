// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import io.roster.proto.v1.CheckMemberChangeRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RemoveMemberRequest;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader reaches both other members, but these do not reach each other. */
@Tag("histories")
class BrokenLinkIT {

    @Test
    void theLeaderCannotBeRemoved(@TempDir Path data) throws Exception {
        try (Cluster cluster = new Cluster(data);
                Workload workload = new Workload(cluster, new Operations(), new Random(1))) {
            cluster.start();
            workload.prepare();
            Member leader = cluster.members().get(0);
            Set<String> others = Set.of(
                    cluster.members().get(1).name(), cluster.members().get(2).name());
            Runnable repair = cluster.network()
                    .disturb(Network.Kind.RESET, (from, to) -> others.contains(from) && others.contains(to));
            var operator = OperatorGrpc.newBlockingStub(leader.channel());

            await().atMost(Timeouts.PROCESS).untilAsserted(() -> {
                cluster.transferLeader(leader);
                assertThatThrownBy(() -> operator.checkMemberChange(CheckMemberChangeRequest.newBuilder()
                                .setMember(leader.name())
                                .setRemove(true)
                                .build()))
                        .hasMessageContaining("could reach each other");
            });
            assertThatThrownBy(() -> operator.removeMember(RemoveMemberRequest.newBuilder()
                            .setMember(leader.name())
                            .build()))
                    .hasMessageStartingWith("FAILED_PRECONDITION");

            repair.run();
            cluster.remove(leader, new Random(1));
            await().atMost(Timeouts.PROCESS)
                    .untilAsserted(
                            () -> assertThat(cluster.leader().map(Member::name).filter(others::contains))
                                    .isPresent());
        }
    }
}
