// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import static io.roster.server.fixture.InstanceText.at;
import static io.roster.server.fixture.InstanceText.key;
import static io.roster.server.fixture.InstanceText.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.HeartbeatClient;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import io.roster.server.health.probe.ProbeResult.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When health checks run, and what their results change. */
class ActiveChecksTest {

    private static final String A = "10.0.0.1:80";
    private static final Map<String, String> EVERY_SECOND = check("tcp;interval=1s;timeout=500ms");

    private final TestRegistry node = TestRegistry.withLoops(2);
    private final FakeProber prober = new FakeProber(node);
    private final PersistentInstances persistent = new PersistentInstances(node);
    private final StreamClient provider = node.provider("p");

    private static Map<String, String> check(String text) {
        return Map.of(HealthCheck.KEY, text);
    }

    @Test
    void anInstanceIsUnhealthyAfterThreeFailuresAndHealthyAfterTwoSuccesses() {
        prober.start(persistent, CheckPeers.NONE);
        provider.registers("orders", at(A, EVERY_SECOND));
        node.advance(10_000);
        assertThat(node.list("orders")).containsExactly(A);
        prober.answers(A, Outcome.NO_ANSWER);
        node.advance(2_200);
        assertThat(node.list("orders")).containsExactly(A);
        node.advance(2_200);
        assertThat(node.list("orders")).containsExactly(A + " unhealthy");
        prober.answers(A, Outcome.PASSED);
        node.advance(1_000);
        assertThat(node.list("orders")).containsExactly(A + " unhealthy");
        node.advance(2_000);
        assertThat(node.list("orders")).containsExactly(A);
    }

    @Test
    void aRefusedConnectionMakesAnInstanceUnhealthyAtOnce() {
        prober.start(persistent, CheckPeers.NONE);
        provider.registers("orders", at(A, EVERY_SECOND));
        node.advance(5_000);
        prober.answers(A, Outcome.REFUSED);
        node.advance(1_100);
        assertThat(node.list("orders")).containsExactly(A + " unhealthy");
    }

    @Test
    void someOfTheLastResultsCanDecide() {
        prober.start(persistent, CheckPeers.NONE);
        provider.registers("orders", at(A, check("tcp;interval=1s;timeout=500ms;fall=3/5;rise=5")));
        node.advance(10_000);
        for (Outcome outcome : List.of(Outcome.FAILED, Outcome.PASSED, Outcome.FAILED, Outcome.PASSED)) {
            prober.answers(A, outcome);
            prober.probes();
            while (prober.probes().isEmpty()) {
                node.advance(10);
            }
            assertThat(node.list("orders")).containsExactly(A);
        }
        prober.answers(A, Outcome.FAILED);
        node.advance(1_100);
        assertThat(node.list("orders")).containsExactly(A + " unhealthy");
        prober.answers(A, Outcome.PASSED);
        node.advance(3_600);
        assertThat(node.list("orders")).containsExactly(A + " unhealthy");
        node.advance(2_000);
        assertThat(node.list("orders")).containsExactly(A);
    }

    @Test
    void anInstanceNeedsHeartbeatsAndAPassingCheck() {
        prober.start(persistent, CheckPeers.NONE);
        HeartbeatClient beating = node.beater("b");
        beating.registers("orders", at(A, EVERY_SECOND));
        prober.answers(A, Outcome.NO_ANSWER);
        node.advance(5_000);
        beating.beats("orders", A);
        node.settle();
        assertThat(node.list("orders")).containsExactly(A + " unhealthy");
        prober.answers(A, Outcome.PASSED);
        node.advance(5_000);
        assertThat(node.list("orders")).containsExactly(A);
    }

    @Test
    void subscribersGetEachChange() {
        prober.start(persistent, CheckPeers.NONE);
        SubscriberClient subscriber = node.reader("s");
        subscriber.subscribes("orders");
        provider.registers("orders", at(A, EVERY_SECOND));
        node.advance(5_000);
        int before = subscriber.received().size();
        prober.answers(A, Outcome.REFUSED);
        node.advance(5_000);
        assertThat(subscriber.received()).hasSize(before + 1);
        assertThat(subscriber.mirror("orders").instances()).noneMatch(instance -> instance.isHealthy());
    }

    @Test
    void instancesThatWereRegisteredBeforeTheStartAreChecked() {
        persistent.register("db", A);
        prober.answers(A, Outcome.REFUSED);
        prober.start(persistent, CheckPeers.NONE);
        node.advance(5_500);
        assertThat(node.list("db")).containsExactly(A + " unhealthy");
    }

    @Test
    void nothingIsLeftOfADeregisteredInstance() {
        prober.start(persistent, CheckPeers.NONE);
        int timers = node.timers();
        provider.registers("orders", at(A, EVERY_SECOND));
        node.advance(5_000);
        assertThat(node.node().activeChecks().stats().instances()).isEqualTo(1);
        provider.deregisters("orders", A);
        node.advance(100_000);
        assertThat(node.node().activeChecks().stats().instances()).isZero();
        assertThat(node.timers()).isEqualTo(timers);
    }

    @Test
    void aCheckWithALongIntervalEndsWithItsInstance() {
        prober.start(persistent, CheckPeers.NONE);
        int timers = node.timers();
        provider.registers("orders", at(A, check("tcp;interval=1h")));
        node.advance(5_000);

        provider.deregisters("orders", A);
        node.settle();

        assertThat(node.node().activeChecks().stats().instances()).isZero();
        assertThat(node.timers()).isEqualTo(timers);
    }

    @Test
    void regularChecksResetTheirConnections() {
        prober.start(persistent, CheckPeers.NONE);
        persistent.register("db", A);
        node.advance(20_000);

        assertThat(prober.closings()).containsExactly(Prober.Closing.RESET);
    }

    @Test
    void checksAreSpreadOverTheInterval() {
        prober.start(persistent, CheckPeers.NONE);
        IntStream.range(0, 100).forEach(i -> persistent.register("db", "10.0.1." + i + ":80"));
        node.advance(20_000);
        prober.probes();
        for (int second = 0; second < 5; second++) {
            node.advance(1_000);
            assertThat(prober.probes()).hasSizeBetween(5, 40);
        }
    }

    @Test
    void aFlappingInstanceStaysAsItIs() {
        prober.start(persistent, CheckPeers.NONE);
        provider.registers("orders", at(A, EVERY_SECOND));
        for (int i = 0; i < 50; i++) {
            prober.answers(A, i % 3 == 0 ? Outcome.PASSED : Outcome.FAILED);
            prober.probes();
            while (prober.probes().isEmpty()) {
                node.advance(10);
            }
            assertThat(node.list("orders")).containsExactly(A);
        }
    }

    @Test
    void aThousandInstancesThatEndTogetherAreUnhealthyWithinOneInterval() {
        prober.start(persistent, CheckPeers.NONE);
        IntStream.range(0, 1_000)
                .forEach(i -> persistent.register("db" + i % 7, "10.0." + i / 250 + '.' + i % 250 + ":80"));
        node.advance(20_000);
        prober.allAnswer(Outcome.REFUSED);
        node.advance(5_600);
        IntStream.range(0, 7)
                .forEach(i -> assertThat(node.list("db" + i)).allMatch(each -> each.endsWith("unhealthy")));
    }

    @Test
    void anOlderRegistrationIsCheckedAgainWhenTheNewerOneIsRemoved() {
        prober.start(persistent, CheckPeers.NONE);
        provider.registers("orders", at(A, EVERY_SECOND));
        StreamClient other = node.provider("q");
        other.registers("orders", A);
        node.advance(10_000);
        prober.probes();
        other.leaves();
        prober.answers(A, Outcome.REFUSED);
        node.advance(2_000);
        assertThat(node.list("orders")).containsExactly(A + " unhealthy");
    }

    @Test
    void anotherRegistrationOfAFailingInstanceStaysUnhealthy() {
        prober.start(persistent, CheckPeers.NONE);
        provider.registers("orders", at(A, check("tcp;interval=10m")));
        prober.answers(A, Outcome.REFUSED);
        node.advance(600_000);
        provider.registers("orders", at(A, check("tcp;interval=10m")).withWeight(2));
        node.settle();
        assertThat(node.list("orders")).containsExactly(A + " weight 2.0 unhealthy");
    }

    /** The network of the server is lost: no instance answers, and all stay healthy for the window of 60 s. */
    @Test
    void instancesStayHealthyIfHardlyAnyAnswers() {
        prober.start(persistent, CheckPeers.NONE);
        IntStream.range(0, 20).forEach(i -> persistent.register("db" + i % 2, "10.0.1." + i + ":80"));
        node.advance(20_000);
        prober.allAnswer(Outcome.NO_ANSWER);
        node.advance(50_000);
        assertThat(node.list("db0")).noneMatch(each -> each.endsWith("unhealthy"));
        node.advance(40_000);
        assertThat(node.list("db0")).allMatch(each -> each.endsWith("unhealthy"));
    }

    @Test
    void aServiceThatStopsAnsweringIsUnhealthyIfOthersAnswer() {
        prober.start(persistent, CheckPeers.NONE);
        IntStream.range(0, 40).forEach(i -> persistent.register("db" + i % 2, "10.0.1." + i + ":80"));
        node.advance(20_000);
        IntStream.range(0, 40)
                .filter(i -> i % 2 == 0)
                .forEach(i -> prober.answers("10.0.1." + i + ":80", Outcome.NO_ANSWER));
        node.advance(30_000);
        assertThat(node.list("db0")).allMatch(each -> each.endsWith("unhealthy"));
        assertThat(node.list("db1")).noneMatch(each -> each.endsWith("unhealthy"));
    }

    /** Another server, as this one sees it. */
    private static final class OtherServer implements CheckPeers {

        private final Map<String, String> responsible = new HashMap<>();
        private final List<Boolean> failures = new ArrayList<>();
        private Outcome outcome = Outcome.PASSED;

        @Override
        public void share(ServiceName service, InstanceKey instance, boolean isFailing) {
            failures.add(isFailing);
        }

        @Override
        public String responsible(ServiceName service, InstanceKey instance) {
            return responsible.getOrDefault(service.name(), "");
        }

        @Override
        public void confirm(InstanceKey instance, HealthCheck check, Consumer<ProbeResult> done) {
            done.accept(new ProbeResult(outcome, "", 0));
        }
    }

    @Test
    void anInstanceStaysHealthyIfAnotherServerReachesIt() {
        OtherServer other = new OtherServer();
        prober.start(persistent, other);
        persistent.register("db", A);
        prober.answers(A, Outcome.REFUSED);
        node.advance(60_000);
        assertThat(node.list("db")).containsExactly(A);
        other.outcome = Outcome.NO_ANSWER;
        node.advance(5_500);
        assertThat(node.list("db")).containsExactly(A + " unhealthy");
    }

    @Test
    void resultsOfPersistentInstancesAreSharedAndNotStored() {
        OtherServer other = new OtherServer();
        other.outcome = Outcome.REFUSED;
        prober.start(persistent, other);
        persistent.register("db", A);
        prober.answers(A, Outcome.REFUSED);
        node.advance(20_000);
        assertThat(node.list("db")).containsExactly(A + " unhealthy");
        assertThat(other.failures)
                .as("a failure is repeated")
                .hasSizeGreaterThan(2)
                .containsOnly(true);
        prober.answers(A, Outcome.PASSED);
        node.advance(20_000);
        assertThat(node.list("db")).containsExactly(A);
        assertThat(other.failures).endsWith(true, false);
        assertThat(persistent.storedHealth()).isEmpty();
    }

    @Test
    void aFailureThatAnotherServerHasFoundLastsUntilACheckPasses() {
        OtherServer other = new OtherServer();
        other.responsible.put("db", "10.0.0.9:7848");
        prober.start(persistent, other);
        persistent.register("db", A);
        for (int i = 0; i < 3; i++) {
            node.node().activeChecks().onShared(service("db"), key(A), true);
            node.advance(12_000);
            assertThat(node.list("db")).containsExactly(A + " unhealthy");
        }
        prober.answers(A, Outcome.REFUSED);
        node.advance(120_000);
        assertThat(node.list("db")).as("no longer repeated").containsExactly(A + " unhealthy");
        prober.answers(A, Outcome.PASSED);
        node.advance(20_000);
        assertThat(node.list("db")).containsExactly(A);
    }

    @Test
    void aRepeatedRegistrationEndsNoFailure() {
        prober.start(persistent, CheckPeers.NONE);
        persistent.register("db", A);
        prober.answers(A, Outcome.REFUSED);
        node.advance(5_500);
        assertThat(node.list("db")).containsExactly(A + " unhealthy");
        persistent.register("db", A);
        assertThat(node.list("db")).containsExactly(A + " unhealthy");
    }

    @Test
    void onlyTheResponsibleServerChecksAPersistentInstance() {
        OtherServer other = new OtherServer();
        other.responsible.put("db", "10.0.0.9:7848");
        prober.start(persistent, other);
        persistent.register("db", A);
        node.advance(60_000);
        assertThat(prober.probes()).isEmpty();
        assertThat(node.checks("db").get(0).checkedBy()).isEqualTo("10.0.0.9:7848");
        other.responsible.clear();
        node.advance(5_500);
        assertThat(prober.probes()).containsExactly(A);
    }

    @Test
    void operatorsSeeTheLastResultAndWhatFollows() {
        prober.start(persistent, CheckPeers.NONE);
        provider.registers("orders", at(A, EVERY_SECOND));
        prober.answers(A, Outcome.REFUSED);
        node.advance(5_000);
        CheckView view = node.checks("orders").get(0);
        assertThat(view.instance()).hasToString(A + "@DEFAULT");
        assertThat(view.check()).hasToString("tcp;timeout=500ms;interval=1000ms");
        assertThat(view.isHealthy()).isFalse();
        assertThat(view.last()).isEqualTo(new ProbeResult(Outcome.REFUSED, "REFUSED", 0));
        assertThat(view.sinceMs()).isBetween(3_900L, 5_000L);
        assertThat(view.nextMs()).isBetween(0L, 1_100L);
        assertThat(node.node().activeChecks().stats().failed()).isPositive();
    }
}
