// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import static io.roster.server.fixture.InstanceText.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.HealthCheck;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import io.roster.server.health.probe.ProbeResult.Outcome;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The option {@code initial=unhealthy} of a health check. */
class FirstCheckTest {

    private static final String A = "10.0.0.1:80";
    private static final Map<String, String> CHECK =
            Map.of(HealthCheck.KEY, "http:/;interval=10s;rise=5;initial=unhealthy");

    private final TestRegistry node = TestRegistry.withLoops(2);
    private final FakeProber prober = new FakeProber(node);
    private final StreamClient provider = node.provider("p");

    @Test
    void aNewInstanceIsUnhealthyUntilOneCheckHasPassed() {
        startChecks();
        SubscriberClient subscriber = node.reader("s");
        subscriber.subscribes("orders");
        prober.answers(A, Outcome.FAILED);
        provider.registers("orders", at(A, CHECK));
        for (int ms = 0; ms < 30_000; ms += 10) {
            node.advance(10);
            assertThat(subscriber.mirror("orders").instances()).noneMatch(each -> each.isHealthy());
        }

        prober.answers(A, Outcome.PASSED);
        node.advance(11_500);
        assertThat(node.list("orders")).containsExactly(A);
    }

    @Test
    void aLaterFailureNeedsTheUsualNumberOfSuccesses() {
        registerReadyInstance();
        prober.answers(A, Outcome.REFUSED);
        node.advance(11_500);
        prober.answers(A, Outcome.PASSED);
        node.advance(30_000);
        assertThat(node.list("orders")).containsExactly(A + " unhealthy");
    }

    @Test
    void aSuccessorAtTheSameAddressWaitsAgainAndHasOneCheck() {
        registerReadyInstance();
        provider.deregisters("orders", A);
        prober.answers(A, Outcome.FAILED);
        provider.registers("orders", at(A, CHECK));
        node.advance(300);
        assertThat(node.list("orders")).containsExactly(A + " unhealthy");

        prober.answers(A, Outcome.PASSED);
        node.advance(11_500);
        assertThat(node.list("orders")).containsExactly(A);
        assertThat(node.node().activeChecks().stats().instances()).isEqualTo(1);
    }

    @Test
    void aClientThatReconnectsStaysInTraffic() {
        registerReadyInstance();
        prober.answers(A, Outcome.FAILED);
        node.provider("reconnected").registers("orders", at(A, CHECK));
        node.advance(300);
        assertThat(node.list("orders")).containsExactly(A);
    }

    @Test
    void anInstanceFromBeforeTheStartStaysInTraffic() {
        provider.registers("orders", at(A, CHECK));
        node.settle();
        prober.answers(A, Outcome.FAILED);
        startChecks();
        assertThat(node.list("orders")).containsExactly(A);
    }

    @Test
    void aRestoredPersistentInstanceIsCheckedAtOnceAndOneFailureDecides() {
        PersistentInstances restored = new PersistentInstances(node);
        restored.register("db", at(A, CHECK));
        restored.register("db", at("10.0.0.2:80", CHECK));
        prober.answers(A, Outcome.FAILED);
        startChecks();
        node.advance(300);
        assertThat(node.list("db")).containsExactly(A + " unhealthy", "10.0.0.2:80");

        prober.allAnswer(Outcome.FAILED);
        node.advance(11_500);
        assertThat(node.list("db")).contains("10.0.0.2:80");
    }

    private void registerReadyInstance() {
        startChecks();
        provider.registers("orders", at(A, CHECK));
        node.advance(300);
        assertThat(node.list("orders")).as("the first check runs at once").containsExactly(A);
    }

    private void startChecks() {
        prober.start(new PersistentInstances(node), CheckPeers.NONE);
    }
}
