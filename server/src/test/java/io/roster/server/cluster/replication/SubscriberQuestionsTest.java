// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.InstanceText;
import io.roster.server.storage.format.StoredMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SubscriberQuestionsTest {

    private static final ServiceName ORDERS = InstanceText.service("orders");
    private static final ServiceName BILLING = InstanceText.service("billing");

    private final TestCluster cluster = new TestCluster(3, new Random(1));
    private final List<String> listed = new ArrayList<>();

    private void hasBehind(int member, ServiceName... behind) {
        cluster.membership(member).questions().answerWith(question -> {
            listed.addAll(cluster.node(member).list("orders"));
            return CompletableFuture.completedFuture(question.getServicesList().stream()
                    .filter(service -> List.of(behind).contains(StoredMapper.name(service)))
                    .toList());
        });
    }

    private CompletableFuture<Set<ServiceName>> ask() {
        Membership asking = cluster.membership(0);
        var answer = asking.questions().ask(asking.view().connected(), List.of(ORDERS, BILLING), 0);
        cluster.settle();
        return answer;
    }

    @Test
    void membersAnswerWhenTheyListTheChangesBeforeTheQuestion() {
        hasBehind(1);
        hasBehind(2, BILLING);
        var provider = cluster.node(0).provider("a");
        provider.registers("orders", "10.0.0.1:80");
        cluster.node(0).settle();
        provider.deregistersAll("orders");

        assertThat(ask()).isCompletedWithValue(Set.of(BILLING));
        assertThat(listed).isEmpty();
    }

    @Test
    void allSubscribersOfAMemberThatDoesNotAnswerAreBehind() {
        hasBehind(1);
        cluster.membership(2).questions().answerWith(question -> new CompletableFuture<>());

        CompletableFuture<Set<ServiceName>> answer = ask();
        cluster.pass(200);

        assertThat(answer).isCompletedWithValue(Set.of(ORDERS, BILLING));
    }
}
