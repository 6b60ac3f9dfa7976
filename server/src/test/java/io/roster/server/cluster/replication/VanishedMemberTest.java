// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.replication.ManualNetwork.Fault;
import io.roster.server.health.probe.CheckPeers;
import io.roster.server.health.probe.FakeProber;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Member 0 ends, and its address neither accepts nor refuses connections afterwards, as that of a deleted pod. */
class VanishedMemberTest {

    private static final String X = "10.0.0.1:80";

    private final TestCluster cluster = new TestCluster(3, new Random(1));

    enum End {
        /** It stops at once, before its next regular beacon. */
        STOP,
        /** Its port refuses connections for a moment. */
        CRASH
    }

    @BeforeEach
    void startProbes() {
        new FakeProber(cluster.node(1)).start(cluster.node(1).commands()::write, CheckPeers.NONE);
    }

    private void end(End end) {
        if (end == End.STOP) {
            cluster.membership(0).phase(MemberInfo.Phase.LEAVING);
            cluster.settle();
            cluster.kill(0);
        } else {
            cluster.kill(0);
            cluster.pass(500);
        }
        vanish(true);
    }

    private void vanish(boolean isGone) {
        List.of(1, 2).forEach(other -> cluster.cut(0, other, isGone));
    }

    private MemberView.State stateAt(int member) {
        return cluster.membership(member).view().members().get(1).state();
    }

    /** Registers a lease that sends no heartbeat, while its port accepts connections. */
    private void assertFrozenLeaseIsHealthyFor(long ms) {
        cluster.node(1).beater("h").registers("s", X);
        cluster.pass(ms - 1_000);
        assertThat(cluster.node(2).list("s")).containsExactly(X);
        cluster.pass(6_500);
        assertThat(cluster.node(2).list("s")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void itHasEndedAndItsClientsGetTheShortGracePeriod(End end) {
        cluster.node(0).provider("p").registers("s", X);
        cluster.settle();

        end(end);
        cluster.pass(TestCluster.LOSS_GRACE_MS + 1_500);

        assertThat(cluster.node(2).list("s")).isEmpty();
        assertThat(List.of(stateAt(1), stateAt(2))).containsOnly(MemberView.State.ENDED);
    }

    @ParameterizedTest
    @EnumSource
    void itProlongsNoLease(End end) {
        end(end);

        assertFrozenLeaseIsHealthyFor(30_000);
    }

    @Test
    void theLastMemberCannotKnowThatTheOthersStayDown() {
        end(End.STOP);
        cluster.membership(2).phase(MemberInfo.Phase.LEAVING);
        cluster.settle();
        cluster.kill(2);
        cluster.cut(1, 2, true);
        cluster.pass(30_000);

        assertThat(cluster.membership(1).isIsolated()).isTrue();
    }

    @Test
    void itIsNoLongerEndedOnceAnotherMemberReachesIt() {
        end(End.STOP);
        cluster.pass(5_000);

        cluster.cut(0, 2, false);
        cluster.start(0);
        cluster.pass(5_000);

        assertThat(stateAt(1)).isEqualTo(MemberView.State.LOST);
        vanish(true);
        cluster.pass(10_000);
        assertThat(List.of(stateAt(1), stateAt(2))).containsOnly(MemberView.State.LOST);
    }

    @Test
    void aMemberThatRestartsMeanwhileLearnsItFromTheOthers() {
        end(End.STOP);
        cluster.pass(30_000);

        cluster.kill(2);
        cluster.start(2);
        cluster.pass(3_000);

        assertThat(stateAt(2)).isEqualTo(MemberView.State.ENDED);
    }

    @Test
    void itIsNoLongerEndedOnceItCalls() {
        end(End.STOP);
        cluster.pass(5_000);

        List.of(1, 2).forEach(other -> cluster.disturb(0, other, Fault.NONE));
        cluster.start(0);
        cluster.pass(5_000);

        assertThat(List.of(stateAt(1), stateAt(2))).containsOnly(MemberView.State.LOST);
    }

    @Test
    void anUnreachableMemberProlongsALeaseByThePartitionGraceAtMost() {
        vanish(true);
        cluster.kill(0);
        cluster.pass(60_000);

        assertThat(stateAt(1)).isEqualTo(MemberView.State.LOST);
        assertFrozenLeaseIsHealthyFor(Math.max(30_000, TestCluster.PARTITION_GRACE_MS));
    }

    @Test
    void aFrozenMemberProlongsALeaseForTenMinutes() {
        cluster.pause(0, true);

        assertFrozenLeaseIsHealthyFor(612_000);
    }
}
