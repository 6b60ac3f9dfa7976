// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.udp;

import io.roster.server.client.CloseReason;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.push.OutboundStream;
import io.roster.server.push.Outbox;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The subscription of one address to one list. A datagram that is not acknowledged is repeated once. A newer list
 * replaces one that is not acknowledged yet. Confined to the loop of its {@link UdpPush}.
 */
final class UdpSubscription implements OutboundStream {

    private static final long ACK_TIMEOUT_MS = 10_000;

    private final UdpPush push;
    private final InetSocketAddress address;
    private final Budget.Reservation memory;
    private @Nullable Outbox outbox;
    private UdpPush.Poll lastPoll;
    private long polledAtMs;
    private @Nullable UdpDatagram pending;
    private long sentAtMs;
    private boolean isRepeated;

    /** The id of the last datagram; ids grow. */
    private long sentId;

    private long sentRevision;

    /** The client has this datagram or a later list. */
    private long receivedId;

    /** When the oldest list was sent that the client has not confirmed. */
    private long unconfirmedSinceMs;

    /** The client then discards the response to its next poll. */
    private boolean hasGotPushSincePoll;

    UdpSubscription(UdpPush push, InetSocketAddress address, long nowMs, UdpPush.Poll poll, Budget.Reservation memory) {
        this.memory = memory;
        this.push = push;
        this.address = address;
        this.polledAtMs = nowMs;
        this.lastPoll = poll;
    }

    void start(Outbox newOutbox, ServiceName service, View view, long have) {
        outbox = newOutbox;
        newOutbox.confirmBy((unused, onlyOne) -> {
            long id = sentId;
            return () -> receivedId >= id;
        });
        newOutbox.subscribe(service, view, have, revision -> {});
    }

    /** The client has polled again. */
    void renew(long nowMs, UdpPush.Poll poll) {
        polledAtMs = nowMs;
        lastPoll = poll;
        if (poll.revision() >= sentRevision && !hasGotPushSincePoll) {
            onReceived();
        }
        hasGotPushSincePoll = false;
    }

    UdpPush.Poll lastPoll() {
        return lastPoll;
    }

    long polledAtMs() {
        return polledAtMs;
    }

    long unconfirmedForMs(long nowMs) {
        return receivedId >= sentId ? 0 : nowMs - unconfirmedSinceMs;
    }

    void end() {
        expect(null);
        memory.end();
        if (outbox != null) {
            outbox.close(CloseReason.GRACEFUL);
        }
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void send(Object message) {
        UdpDatagram datagram = (UdpDatagram) message;
        if (receivedId >= sentId) {
            unconfirmedSinceMs = push.nowMs();
        }
        sentId = datagram.id();
        sentRevision = datagram.revision();
        if (!push.isEnabled() || datagram.isTooLarge()) {
            // The client gets the list when it polls again.
            expect(null);
            return;
        }
        expect(datagram);
        isRepeated = false;
        transmit(datagram);
    }

    /** Never called: the stream is always ready. */
    @Override
    public void disconnect(String reason) {
        end();
    }

    private void transmit(UdpDatagram datagram) {
        sentAtMs = push.nowMs();
        push.send(address, datagram.bytes());
    }

    /** Replaces the datagram whose acknowledgement is expected. */
    private void expect(@Nullable UdpDatagram datagram) {
        if (pending != null) {
            push.expected().remove(new UdpSocket.Receipt(address, pending.id()), this);
        }
        pending = datagram;
        if (datagram != null) {
            push.expected().put(new UdpSocket.Receipt(address, datagram.id()), this);
        }
    }

    void acknowledged() {
        hasGotPushSincePoll = true;
        expect(null);
        onReceived();
    }

    private void onReceived() {
        receivedId = sentId;
        if (outbox != null) {
            outbox.onReceipt();
        }
    }

    void repeatIfLost(long nowMs) {
        UdpDatagram lost = pending;
        if (lost == null || nowMs - sentAtMs < ACK_TIMEOUT_MS) {
            return;
        }
        if (isRepeated) {
            expect(null);
        } else {
            isRepeated = true;
            transmit(lost);
        }
    }
}
