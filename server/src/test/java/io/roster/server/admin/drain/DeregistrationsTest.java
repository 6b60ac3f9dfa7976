// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.OtherSubscribers;
import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestNode;
import io.roster.server.push.SubscriberReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class DeregistrationsTest {

    private static final ServiceName ORDERS = InstanceText.service("orders");

    private final TestNode node =
            new TestNode(2, new TrafficSettings(2_500, TrafficSettings.NONE.zones(), TrafficSettings.NONE.addresses()));
    private final Deregistrations deregistrations =
            new Deregistrations(node.registry(), node.node().propagation(), Members.NONE);
    private final StreamClient provider = node.provider("provider");
    private final AtomicBoolean isConfirmed = new AtomicBoolean();

    private void subscribe(String service) {
        SubscriberClient reader = node.reader("reader");
        node.settle();
        reader.outbox().confirmBy((name, view) -> isConfirmed::get);
        reader.subscribes(service);
        node.settle();
    }

    private CompletableFuture<Boolean> deregister(String clientId) {
        provider.registers("orders", "10.0.0.1:80");
        node.settle();
        provider.deregistersAll("orders");
        node.settle();
        CompletableFuture<Boolean> answer = deregistrations.await(ORDERS, clientId);
        node.settle();
        return answer;
    }

    @Test
    void subscribersThatCannotConfirmAreNotWaitedFor() {
        SubscriberClient reader = node.reader("reader");
        reader.subscribes("orders");
        reader.stalls();

        assertThat(deregister("a")).isCompletedWithValue(true);
    }

    @Test
    void theAnswerFollowsTheConfirmation() {
        subscribe("orders");
        CompletableFuture<Boolean> first = deregister("a");
        CompletableFuture<Boolean> second = deregister("b");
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
    void allDeregistrationsOfAClientShareOneTime() {
        subscribe("orders");
        CompletableFuture<Boolean> first = deregister("a");
        node.advance(2_000);
        CompletableFuture<Boolean> second = deregister("a");
        CompletableFuture<Boolean> other = deregister("b");
        node.advance(499);
        assertThat(first).isNotDone();
        assertThat(second).isNotDone();

        node.advance(1);
        assertThat(first).isCompletedWithValue(false);
        assertThat(second).isCompletedWithValue(false);
        assertThat(deregister("a")).isCompletedWithValue(false);
        assertThat(other).isNotDone();

        node.advance(60_000);
        assertThat(deregister("a")).isNotDone();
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
            public CompletableFuture<SubscriberReport> await(ServiceName service, long timeoutMs, boolean isOwnChange) {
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
        CompletableFuture<Boolean> answer = deregister("a");
        node.advance(1_000);
        assertThat(answer).isNotDone();

        isConfirmed.set(true);
        node.advance(100);

        assertThat(answer).isCompletedWithValue(true);
    }
}
