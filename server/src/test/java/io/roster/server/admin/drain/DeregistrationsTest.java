// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.client.CloseReason;
import io.roster.server.client.EarlierState;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.OtherSubscribers;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.OverrideLimits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestLimits;
import io.roster.server.fixture.TestNode;
import io.roster.server.push.SubscriberReport;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeregistrationsTest {

    private static final ServiceName ORDERS = InstanceText.service("orders");

    private final TestNode node =
            new TestNode(2, new TrafficSettings(2_500, TrafficSettings.NONE.zones(), TrafficSettings.NONE.addresses()));
    private final Deregistrations deregistrations =
            new Deregistrations(node.registry(), node.node().propagation(), Members.NONE);
    private final StreamClient provider = node.provider("provider");
    private final AtomicBoolean isConfirmed = new AtomicBoolean();

    private void subscribe(String service) {
        subscriber("reader", isConfirmed, service);
    }

    private SubscriberClient subscriber(String name, AtomicBoolean hasConfirmed, String... services) {
        SubscriberClient reader = node.reader(name);
        node.settle();
        reader.outbox().confirmBy((service, view) -> hasConfirmed::get);
        List.of(services).forEach(reader::subscribes);
        node.settle();
        return reader;
    }

    private CompletableFuture<Boolean> deregister(String service) {
        provider.registers(service, "10.0.0.1:80");
        node.settle();
        provider.deregistersAll(service);
        node.settle();
        CompletableFuture<Boolean> answer = deregistrations.await(caller("shop"), InstanceText.service(service));
        node.settle();
        return answer;
    }

    private static Caller caller(String name) {
        return new Caller(new Principal(name, List.of()), "10.0.0.1:5000");
    }

    @Test
    void anAccountLeavesPlacesToTheDeregistrationsOfOthers() {
        TestNode shared = new TestNode(
                1,
                TestLimits.with(OverrideLimits.DEFAULT, new MemoryLimits(1 << 20, 1 << 20, 1 << 24, Budget.MOST)),
                0,
                1,
                started -> {},
                EarlierState.UNKNOWN,
                node.registry().traffic());
        SubscriberClient reader = shared.reader("reader");
        shared.settle();
        reader.outbox().confirmBy((service, view) -> () -> false);
        reader.subscribes("orders");
        shared.settle();
        var waits = new Deregistrations(shared.registry(), shared.node().propagation(), Members.NONE);
        for (int i = 0; i < 10_000; i++) {
            var unused = waits.await(caller("shop"), ORDERS);
        }

        assertThat(waits.await(caller("shop"), ORDERS)).isCompletedWithValue(false);
        assertThat(waits.await(caller("cart"), ORDERS)).isNotDone();
    }

    /** Deregisters while the reader needs 300 ms to confirm. */
    private CompletableFuture<Boolean> deregisterAndConfirmLate(String service) {
        isConfirmed.set(false);
        CompletableFuture<Boolean> answer = deregister(service);
        node.advance(300);
        assertThat(answer).isNotDone();
        isConfirmed.set(true);
        node.advance(100);
        return answer;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFrozenOrLostSubscriberCostsOneWaitAndTheOthersAreStillWaitedFor(boolean isLost) {
        subscriber("reader", isConfirmed, "orders", "billing", "mail");
        SubscriberClient frozen = subscriber("frozen", new AtomicBoolean(), "orders", "mail");
        if (isLost) {
            frozen.disconnects();
        }

        CompletableFuture<Boolean> first = deregisterAndConfirmLate("orders");
        node.advance(2_099);
        assertThat(first).isNotDone();
        node.advance(1);
        assertThat(first).isCompletedWithValue(false);

        assertThat(deregisterAndConfirmLate("billing")).isCompletedWithValue(true);
        assertThat(deregisterAndConfirmLate("mail")).isCompletedWithValue(false);
    }

    @Test
    void theOnlySubscriberIsWaitedForWhileItIsDisconnected() {
        subscriber("reader", isConfirmed, "orders").disconnects();

        CompletableFuture<Boolean> answer = deregister("orders");

        node.advance(2_499);
        assertThat(answer).isNotDone();
        node.advance(1);
        assertThat(answer).isCompletedWithValue(false);
    }

    @Test
    void aSubscriberThatHasCrashedIsNotWaitedFor() {
        subscribe("orders");
        SubscriberClient ended = subscriber("ended", new AtomicBoolean(), "orders");
        node.node().clients().close(ended.client(), CloseReason.ENDED, "its instances refuse connections");
        ended.disconnects();

        assertThat(deregisterAndConfirmLate("orders")).isCompletedWithValue(true);
    }

    @Test
    void aSubscriberThatAnswersAgainIsWaitedForAgain() {
        SubscriberClient reader = subscriber("reader", isConfirmed, "orders");
        assertThat(deregister("orders")).isNotDone();
        node.advance(2_500);
        assertThat(deregister("orders")).isCompletedWithValue(false);

        reader.outbox().onReceipt();

        assertThat(deregisterAndConfirmLate("orders")).isCompletedWithValue(true);
    }

    @Test
    void subscribersThatCannotConfirmAreNotWaitedFor() {
        SubscriberClient reader = node.reader("reader");
        reader.subscribes("orders");
        reader.stalls();

        assertThat(deregister("orders")).isCompletedWithValue(true);
    }

    @Test
    void theAnswerFollowsTheConfirmation() {
        subscribe("orders");
        CompletableFuture<Boolean> first = deregister("orders");
        CompletableFuture<Boolean> second = deregister("orders");
        node.advance(1_000);
        assertThat(node.list("orders")).isEmpty();
        assertThat(first).isNotDone();

        isConfirmed.set(true);
        node.advance(100);

        assertThat(first).isCompletedWithValue(true);
        assertThat(second).isCompletedWithValue(true);
        assertThat(deregistrations.confirmedCount()).isEqualTo(2);
    }

    @Test
    void constantDeregistrationsShareTheirQuestionsToOtherServers() {
        List<List<ServiceName>> questions = new ArrayList<>();
        ConfirmationRounds rounds = rounds(new OtherSubscribers() {
            @Override
            public CompletableFuture<Set<ServiceName>> behind(List<ServiceName> services) {
                questions.add(services);
                return CompletableFuture.completedFuture(Set.of());
            }
        });
        for (int i = 0; i < ConfirmationRounds.BURST; i++) {
            CompletableFuture<Boolean> answer = rounds.await(ORDERS);
            node.settle();
            assertThat(answer).isCompletedWithValue(true);
        }
        questions.clear();

        List<CompletableFuture<Boolean>> answers = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            answers.add(rounds.await(InstanceText.service("s" + i)));
            node.advance(1);
        }

        assertThat(answers).allMatch(answer -> answer.getNow(false));
        assertThat(questions).hasSize(10);
    }

    @Test
    void aSlowSubscriberOfAnotherServerHoldsOnlyItsOwnServiceBack() {
        CompletableFuture<SubscriberReport> slow = new CompletableFuture<>();
        ConfirmationRounds rounds = rounds(new OtherSubscribers() {
            @Override
            public CompletableFuture<Set<ServiceName>> behind(List<ServiceName> services) {
                return CompletableFuture.completedFuture(Set.of(ORDERS));
            }

            @Override
            public CompletableFuture<SubscriberReport> await(
                    ServiceName service, long timeoutMs, boolean isDeregistration) {
                return slow;
            }
        });
        CompletableFuture<Boolean> orders = rounds.await(ORDERS);
        CompletableFuture<Boolean> billing = rounds.await(InstanceText.service("billing"));
        node.settle();
        assertThat(billing).isCompletedWithValue(true);
        assertThat(orders).isNotDone();

        slow.complete(SubscriberReport.unknown("no answer"));

        assertThat(orders).isCompletedWithValue(false);
    }

    private ConfirmationRounds rounds(OtherSubscribers others) {
        Members members = new Members() {
            @Override
            public OtherSubscribers subscribers() {
                return others;
            }
        };
        return new ConfirmationRounds(
                node.node().propagation(),
                members,
                node.registry().shards().get(0).loop(),
                2_500);
    }

    @Test
    void subscribersOfAnInheritingNamespaceCount() {
        node.registry().inheritance().use(new Lineage(List.of(new Namespace("pr", "", "", ORDERS.namespace()))));
        subscribe("pr|orders");
        CompletableFuture<Boolean> answer = deregister("orders");
        node.advance(1_000);
        assertThat(answer).isNotDone();

        isConfirmed.set(true);
        node.advance(100);

        assertThat(answer).isCompletedWithValue(true);
    }
}
