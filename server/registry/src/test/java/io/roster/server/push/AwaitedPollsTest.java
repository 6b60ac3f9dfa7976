// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.TestRegistry;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which services wait for Nacos 1.x subscribers after the loss of a member, and how long. */
class AwaitedPollsTest {

    private static final ServiceName ORDERS = InstanceText.service("orders");
    private static final ServiceName BILLING = InstanceText.service("billing");

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final PolledServices polled = node.node().polled();
    private final AwaitedPolls awaited = node.node().awaitedPolls();
    private final Propagation propagation = node.node().propagation();

    @Test
    void onlyAPolledServiceWaitsAndNoLongerThanItsTimeout() {
        poll(ORDERS);
        awaited.onMemberLost();
        CompletableFuture<SubscriberReport> unrelated = propagation.await(BILLING, 0, 15_000);
        CompletableFuture<SubscriberReport> brief = propagation.await(ORDERS, 0, 3_000);
        CompletableFuture<SubscriberReport> patient = propagation.await(ORDERS, 0, 15_000);

        node.settle();
        assertThat(unrelated).isCompletedWithValueMatching(SubscriberReport::isComplete);
        node.advance(3_000);
        assertThat(brief)
                .isCompletedWithValueMatching(report -> report.problem().contains("Nacos 1.x"));
        node.advance(8_900);
        assertThat(patient).isNotDone();
        node.advance(100);
        assertThat(patient).isCompletedWithValueMatching(SubscriberReport::isComplete);
    }

    @Test
    void aPollCountsThroughTheBackoffOfItsClient() {
        poll(ORDERS);
        node.advance(65_000);
        assertThat(waitsAfterALoss(ORDERS)).isTrue();

        node.advance(5_000);
        assertThat(waitsAfterALoss(ORDERS)).isFalse();
        assertThat(awaited.forNextRun()).isEqualTo(ServiceDigests.NONE);
    }

    @Test
    void aPollCountsForTheServicesThatItsListInherits() {
        node.provider("p").registers("orders", "10.0.0.1:80");
        inherit();
        poll(ORDERS.in("pr"));
        node.registry().inheritance().use(Lineage.NONE);

        assertThat(waitsAfterALoss(ORDERS)).isTrue();
        assertThat(waitsAfterALoss(ORDERS.in("dev"))).isTrue();
        assertThat(waitsAfterALoss(BILLING)).isFalse();
    }

    @Test
    void aPollCountsForAServiceThatItsListHasBegunToInheritSince() {
        node.provider("p").registers("orders", "10.0.0.1:80");
        poll(ORDERS.in("pr"));
        assertThat(waitsAfterALoss(ORDERS)).isFalse();

        inherit();

        assertThat(waitsAfterALoss(ORDERS)).isTrue();
    }

    @Test
    void moreServicesThanTheBoundMeanAllServices() {
        for (int i = 0; i < ServiceDigests.MAX; i++) {
            poll(InstanceText.service("s" + i));
        }
        poll(InstanceText.service("s0"));
        assertThat(waitsAfterALoss(BILLING)).isFalse();

        poll(ORDERS);
        assertThat(waitsAfterALoss(BILLING)).isTrue();
        assertThat(awaited.forNextRun()).isEqualTo(ServiceDigests.ALL);

        node.advance(70_000);
        assertThat(waitsAfterALoss(BILLING)).isFalse();
    }

    @Test
    void theDigestOfANameNeverChanges() {
        poll(new ServiceName("public", "DEFAULT_GROUP", "orders"));

        assertThat(polled.own().digests()).isEqualTo(Set.of(0x5dbdd0d5));
    }

    private void poll(ServiceName service) {
        polled.onPoll(service, 10_000);
    }

    private void inherit() {
        node.registry()
                .inheritance()
                .use(new Lineage(
                        List.of(new Namespace("dev", "", "", ORDERS.namespace()), new Namespace("pr", "", "", "dev"))));
    }

    private boolean waitsAfterALoss(ServiceName service) {
        awaited.onMemberLost();
        return propagation.isInDoubt(service);
    }
}
