// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Limits;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestNode;
import io.roster.server.health.probe.CheckPeers;
import io.roster.server.health.probe.FakeProber;
import io.roster.server.storage.warmstart.RestoredNode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which clients prolong the startup grace. */
class AwaitedClientsTest {

    private final TestNode former = TestNode.withOneLoop();
    private final List<StreamClient> providers = IntStream.range(0, 8)
            .mapToObj(i -> {
                StreamClient client = former.provider("p", 5_000);
                client.registers("orders", "10.0.0." + i + ":80");
                return client;
            })
            .toList();

    private TestNode restart(EarlierState earlier) {
        var state = former.registry().records();
        former.settle();
        return new TestNode(
                1,
                Limits.DEFAULT,
                10_000,
                2,
                node -> RestoredNode.restore(RestoredNode.save(state.join()), node),
                earlier);
    }

    @ParameterizedTest
    @CsvSource({"RESTORED, 0", "OUTDATED, 0", "UNKNOWN, 8"})
    void newClientsDoOnlyIfTheServerDoesNotKnowWhomToAwait(EarlierState earlier, int left) {
        TestNode node = restart(earlier);
        for (int i = 0; i < 11; i++) {
            node.provider("new").registers("other", "10.0.1." + i + ":80");
            node.beater("new").registers("other", "10.0.2." + i + ":80");
            node.advance(1_000);
        }
        assertThat(node.list("orders")).hasSize(left);
    }

    @Test
    void clientsThatReturnSlowlyKeepTheOthersListed() {
        TestNode node = restart(EarlierState.RESTORED);
        for (StreamClient provider : providers.subList(1, 8)) {
            node.advance(8_000);
            assertThat(node.list("orders")).hasSize(8);
            provider.movesTo(node);
        }
        node.advance(11_500);
        assertThat(node.list("orders")).hasSize(7);
    }

    @Test
    void anOperatorEndsTheWaitForRunningClientsToo() {
        TestNode node = restart(EarlierState.RESTORED);
        new FakeProber(node).start(node.commands()::write, CheckPeers.NONE);
        node.advance(20_000);
        assertThat(node.list("orders")).hasSize(8);
        node.node().startupGrace().end();
        node.advance(600);
        assertThat(node.list("orders")).isEmpty();
    }
}
