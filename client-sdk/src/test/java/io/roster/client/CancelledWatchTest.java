// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A program that does not get a subscription cannot close it. */
final class CancelledWatchTest {
    private final TestNetwork network = new TestNetwork();

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void aCancelledWatchLeavesNoSubscription() {
        RosterClient client = network.client("a:1");
        var opened = client.watchAsync("orders", event -> {});
        network.run();
        assertThat(client.getSubscribedServices()).hasSize(1);

        opened.cancel(false);
        network.run();

        assertThat(client.getSubscribedServices()).isEmpty();
    }

    @Test
    void aWatchThatIsCancelledWhileItsResponseArrivesIsUnsubscribed() {
        CompletableFuture<Void> subscribed = new CompletableFuture<>();
        AtomicInteger unsubscriptions = new AtomicInteger();
        var opened = Watches.opened(subscribed, () -> {
            unsubscriptions.incrementAndGet();
            return CompletableFuture.allOf();
        });
        // The latest dependent runs first: between the response and the completion of the watch.
        var unused = subscribed.thenRun(() -> opened.cancel(false));

        subscribed.complete(null);

        assertThat(opened).isCancelled();
        assertThat(unsubscriptions).hasValue(1);
    }

    @Test
    void aWatchWithoutAServerFailsLikeASubscription() {
        RosterClient client = network.client("a:1");
        var service = client.watchAsync("orders", event -> {});
        var config = client.asyncConfigs().watchAsync("a.yaml", content -> {});
        network.run();

        assertThat(network.failureOf(service, TestNetwork.TIMEOUT_MS).code()).isEqualTo(RosterException.Code.TIMEOUT);
        assertThat(network.failure(config).code()).isEqualTo(RosterException.Code.TIMEOUT);
        assertThat(client.getSubscribedServices()).isEmpty();
    }
}
