// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ClientMessage.BodyCase;
import io.roster.proto.v1.ReceiptRequest;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ReceiptsTest {
    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = network.server("a:1");
    private final Queue<Runnable> events = new ArrayDeque<>();
    private final RosterClient client = network.client(builder -> builder.listenerExecutor(events::add), "a:1");

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void eachServiceIsConfirmedAfterItsOwnListeners() {
        network.answer(client.subscribeAsync("quick", event -> {}));
        network.answer(client.subscribeAsync("slow", event -> {}));
        request(1, "slow");
        request(2, "quick");
        request(3, "slow");
        assertThat(confirmed()).isEmpty();

        events.remove().run();
        assertThat(confirmed()).containsExactly("quick 2");

        events.remove().run();
        assertThat(confirmed()).containsExactly("quick 2", "slow 1", "slow 3");
    }

    @Test
    void aListenerThatUnsubscribesIsNotAwaited() {
        ServiceListener listener = event -> {};
        network.answer(client.subscribeAsync("slow", listener));
        request(1, "slow");

        network.answer(client.unsubscribeAsync("slow", listener));

        assertThat(confirmed()).containsExactly("slow 1");
    }

    private void request(long number, String service) {
        server.stream()
                .send(ServerMessage.newBuilder()
                        .setReceiptRequest(ReceiptRequest.newBuilder()
                                .setNumber(number)
                                .setService(ServiceRef.newBuilder().setName(service))));
    }

    private List<String> confirmed() {
        network.run();
        return server.stream().received(BodyCase.RECEIPT).stream()
                .map(ClientMessage::getReceipt)
                .filter(each -> !each.getDelayed())
                .map(each -> each.getService().getName() + ' ' + each.getNumber())
                .toList();
    }
}
