// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.call;

import io.roster.server.config.ReadIndex;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.protocol.nacos.model.ClientMover;
import io.roster.server.protocol.nacos.model.InstanceKinds;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.protocol.nacos.udp.UdpPush;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.RequestCall;
import java.util.concurrent.CompletableFuture;

/**
 * The objects that all calls of these APIs use.
 *
 * @param shared the objects that all protocols use
 * @param kinds which kinds of instances a service may have
 */
public record HttpContext(
        ProtocolContext shared,
        FormReader reader,
        InstanceKinds kinds,
        Switches switches,
        UdpPush udp,
        ClientMover mover) {

    public ReadIndex readIndex() {
        return shared.admin().members().readIndex();
    }

    /** Answers when this server has every acknowledged change, or fails with 503. */
    public void answerWhenCurrent(Exchange exchange, RequestCall call) {
        CompletableFuture<Void> current = readIndex().whenCurrent();
        if (current.isDone() && !current.isCompletedExceptionally()) {
            call.answer(exchange);
        } else {
            exchange.answerWhen(current, confirmed -> call.answer(exchange));
        }
    }
}
