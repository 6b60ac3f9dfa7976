// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.Propagation;
import io.roster.server.core.command.EphemeralCommand.ReplaceInstances;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.TestNode;
import io.roster.server.outcome.Ack;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A call with 10 s left. */
class PollingWaitTest {

    private static final ServiceName ORDERS = new ServiceName("public", "DEFAULT_GROUP", "orders");
    private static final Instance INSTANCE = Instance.of("10.0.0.1", 80);
    private static final Selection DRAIN = new Selection(
            new Drain(Drain.Selector.INSTANCE, Drain.Scope.ALL, "", "", 0, false, false), ORDERS, INSTANCE.key());

    private final TestNode node = TestNode.withOneLoop();
    private final PollingWait wait =
            new PollingWait(node.registry(), node.registry().nowMs() + 10_000);

    @Test
    void aTimeThatFitsIsWaitedForAlsoIfTheInstanceHasStopped() {
        CompletableFuture<Map<ServiceName, Propagation>> reports = wait.finish(DRAIN, Map.of(ORDERS, polling(5_000)));

        node.loops().advance(4_999);
        assertThat(reports).isNotDone();
        node.loops().advance(1);
        assertThat(reports)
                .isCompletedWithValue(Map.of(
                        ORDERS, Propagation.newBuilder().setComplete(true).build()));
    }

    @Test
    void aLongerTimeIsReportedAtOnce() {
        assertThat(wait.finish(polling(10_001))).isCompletedWithValue(polling(10_001));
    }

    @Test
    void nothingIsWaitedForIfASubscriberOfAnotherServiceIsBehind() {
        Propagation behind = Propagation.newBuilder().setBehind(1).build();
        Map<ServiceName, Propagation> reports = Map.of(ORDERS, polling(5_000), ORDERS.in("other"), behind);

        assertThat(wait.finish(DRAIN, reports)).isCompletedWithValue(reports);
    }

    @Test
    void anInstanceThatIsInTrafficAfterTheWaitIsNoSuccess() {
        CompletableFuture<Map<ServiceName, Propagation>> reports = wait.finish(DRAIN, Map.of(ORDERS, polling(5_000)));
        node.registry()
                .apply(new ReplaceInstances(ORDERS, node.provider("p").client(), List.of(INSTANCE)), Ack.ignored());

        node.loops().advance(5_000);

        assertThat(reports).isDone();
        assertThat(reports.join().values()).singleElement().satisfies(report -> {
            assertThat(report.getComplete()).isFalse();
            assertThat(report.getProblem()).contains("is not drained");
        });
    }

    private static Propagation polling(long ms) {
        return Propagation.newBuilder()
                .setProblem("DNS resolvers may cache the old list")
                .setPollingMs(ms)
                .setPollingClients("DNS resolvers")
                .build();
    }
}
