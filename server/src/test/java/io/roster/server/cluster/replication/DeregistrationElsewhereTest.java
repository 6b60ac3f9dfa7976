// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.admin.drain.Deregistrations.Result;
import io.roster.server.outcome.RegistryException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 0 has a lease, and member 1 gets its deregistration before the replica. */
class DeregistrationElsewhereTest {

    private static final String ADDRESS = "127.0.0.1:80";

    private final TestCluster cluster = new TestCluster(3, new Random(1));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLeaseIsGoneWithTheResponse(boolean knowsEarlierRegistration) {
        if (knowsEarlierRegistration) {
            registerAt(0);
            cluster.settle();
        }
        registerAt(0);

        CompletableFuture<Result> response = deregister();
        cluster.runUntil(response::isDone);

        assertThat(response.join().outcome().isApplied()).isTrue();
        assertThat(cluster.node(1).list("s")).isEmpty();
        cluster.settle();
        assertThat(List.of(cluster.node(0).list("s"), cluster.node(2).list("s")))
                .containsOnly(List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFrozenOrLostThirdMemberDoesNotFailIt(boolean isLost) {
        if (isLost) {
            cluster.kill(2);
        } else {
            cluster.pause(2, true);
        }
        registerAt(0);

        CompletableFuture<Result> response = deregister();
        cluster.pass(CatchUp.TIMEOUT_MS);

        assertThat(response)
                .isCompletedWithValueMatching(result -> result.outcome().isApplied());
        assertThat(List.of(cluster.node(0).list("s"), cluster.node(1).list("s")))
                .containsOnly(List.of());
    }

    @Test
    void aSlowMemberWithTheLeaseGetsMoreTimeThanOneCatchUp() {
        registerAndFreeze();
        CompletableFuture<Result> response = deregister();
        cluster.pass(3 * CatchUp.TIMEOUT_MS);
        assertThat(response).isNotDone();

        cluster.pause(0, false);
        cluster.pass(100);

        assertThat(response)
                .isCompletedWithValueMatching(result -> result.outcome().isApplied());
        assertThat(cluster.node(0).list("s")).doesNotContain(ADDRESS);
    }

    @Test
    void aFrozenMemberWithTheLeaseDoesNotProlongTheWait() {
        registerAndFreeze();
        CompletableFuture<Result> response = deregister();

        cluster.pass(TestCluster.DEREGISTRATION_WAIT_MS);

        assertThat(response)
                .isCompletedWithValueMatching(
                        result -> result.outcome().isRefusedWith(RegistryException.Code.NOT_FOUND));
    }

    @Test
    void aFrozenMemberDoesNotDelayTheRemovalOfAKnownLease() {
        registerAt(0);
        cluster.settle();
        cluster.pause(2, true);

        CompletableFuture<Result> response = deregister();
        cluster.settle();

        assertThat(List.of(cluster.node(0).list("s"), cluster.node(1).list("s")))
                .containsOnly(List.of());
        assertThat(response).isNotDone();
    }

    @Test
    void aRegistrationDuringTheWaitIsAcknowledgedAtOnceAndStays() {
        cluster.pause(2, true);
        CompletableFuture<Result> response = deregister();

        registerAt(1);
        assertThat(response).isNotDone();
        cluster.pass(TestCluster.DEREGISTRATION_WAIT_MS);

        assertThat(response)
                .isCompletedWithValueMatching(
                        result -> result.outcome().isRefusedWith(RegistryException.Code.NOT_FOUND));
        assertThat(List.of(cluster.node(0).list("s"), cluster.node(1).list("s")))
                .containsOnly(List.of(ADDRESS));
    }

    /** A change that closely follows another one is sent a moment later. */
    private void registerAndFreeze() {
        cluster.node(0).beater("h").registers("s", "127.0.0.1:81");
        cluster.node(0).settle();
        registerAt(0);
        cluster.pause(0, true);
    }

    private void registerAt(int member) {
        var answer = cluster.node(member).beater("h").registers("s", ADDRESS);
        cluster.node(member).settle();
        assertThat(answer.isOk()).isTrue();
    }

    private CompletableFuture<Result> deregister() {
        CompletableFuture<Result> response = LeaseRequests.deregister(cluster, 1, "s", ADDRESS);
        cluster.node(1).settle();
        return response;
    }
}
