// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestNode;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that cannot see where its clients go. */
class MinorityTest {

    private static final String X = "127.0.0.1:80";
    private static final long LONG_MS = 700_000;

    private final TestCluster cluster = new TestCluster(3, new Random(1));
    private final TestNode lone = cluster.node(0);

    @ParameterizedTest
    @ValueSource(strings = {"session", "no grace period", "no session", "lease"})
    void itKeepsASilentClientAndDoesNotBringItBackToTheOthers(String kind) {
        Runnable leave = switch (kind) {
            case "session" -> registered(lone.provider("a", 10_000));
            case "no grace period" -> registered(lone.provider("a", 0));
            case "no session" -> registered(lone.providerWithoutSession("a"));
            default -> {
                lone.beater("h").registers("s", X);
                yield () -> {};
            }
        };
        cluster.node(1).provider("b").registers("s", "127.0.0.2:80");
        cluster.pass(2_000);
        cut(true);
        leave.run();

        cluster.pass(LONG_MS);
        assertThat(lone.list("s")).contains(X);
        assertThat(cluster.node(1).list("s")).doesNotContain(X);

        long revision = cluster.node(1).revision("s");
        cut(false);
        cluster.pass(15_000);
        assertThat(lone.list("s")).containsExactly("127.0.0.2:80");
        assertThat(cluster.node(1).revision("s")).isEqualTo(revision);
    }

    @Test
    void aLoneSurvivorAsksClientsToMoveAndServesThoseThatStay() {
        cluster.kill(1);
        cluster.kill(2);
        cluster.pass(30_000);
        assertThat(lone.clients().situation().redirectReason()).isEqualTo("most members cannot reach this server");

        StreamClient client = lone.provider("a");
        client.registers("s", X);
        cluster.settle();
        assertThat(lone.list("s")).containsExactly(X);
        client.deregisters("s", X);
        cluster.settle();
        assertThat(lone.list("s")).isEmpty();
    }

    @Test
    void aProcessPauseEndsNoIsolation() {
        cut(true);
        cluster.pass(10_000);
        cluster.pause(0, true);
        cluster.pass(3_000);

        cluster.pause(0, false);
        cluster.pass(1_000);

        assertThat(cluster.membership(0).isIsolated()).isTrue();
    }

    @Test
    void theSurvivorOfForgottenMembersAsksNoClientToMove() {
        cluster.kill(1);
        cluster.kill(2);
        cluster.pass(30_000);

        cluster.membership(0).view().disconnected().forEach(member -> {
            var unused = cluster.membership(0).forget(member);
        });
        cluster.pass(1_000);

        assertThat(lone.clients().situation().redirectReason()).isEmpty();
    }

    @Test
    void aMemberIsIsolatedOnlyIfNoOtherOneRelaysIt() {
        Stream.of(0, 1, 2).forEach(each -> cluster.membership(each).phase(MemberInfo.Phase.SERVING));
        cluster.disturb(1, 0, ManualNetwork.Fault.CUT);
        cluster.pass(20_000);
        assertThat(isolated()).containsExactly(false, false, false);

        cluster.disturb(2, 0, ManualNetwork.Fault.CUT);
        cluster.pass(20_000);
        assertThat(isolated()).containsExactly(true, false, false);

        cut(false);
        assertThat(isolated()).containsExactly(false, false, false);
    }

    private static Runnable registered(StreamClient client) {
        client.registers("s", X);
        return client::losesStream;
    }

    private void cut(boolean isCut) {
        cluster.cut(0, 1, isCut);
        cluster.cut(0, 2, isCut);
        cluster.pass(5_000);
    }

    private List<Boolean> isolated() {
        return Stream.of(0, 1, 2)
                .map(each -> cluster.membership(each).isIsolated())
                .toList();
    }
}
