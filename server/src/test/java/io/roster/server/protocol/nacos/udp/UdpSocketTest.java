// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.udp;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.TestNode;
import io.roster.server.fixture.server.Site;
import io.roster.server.loop.ManualEventLoop;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The time stands still, so no periodic task reads the socket. */
class UdpSocketTest {

    private static final InetSocketAddress LOOPBACK = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final ManualEventLoop loop = TestNode.withOneLoop().loops().get(0);
    private final List<Long> acknowledged = new ArrayList<>();
    private final UdpSocket socket;
    private final DatagramSocket client;

    UdpSocketTest() throws IOException {
        socket = UdpSocket.open(LOOPBACK, loop, receipt -> acknowledged.add(receipt.id()));
        client = new DatagramSocket(LOOPBACK);
        client.setSoTimeout(60_000);
    }

    @AfterEach
    void close() {
        client.close();
        socket.close();
    }

    @Test
    void anAcknowledgementIsReadWhenItArrives() throws IOException {
        acknowledge(push(), 7);

        assertAcknowledged(List.of(7L));
    }

    @Test
    void noAcknowledgementOfALargePushIsLost() throws IOException {
        List<Long> ids = LongStream.range(0, 2_000).boxed().toList();
        for (long id : ids) {
            acknowledge(push(), id);
        }

        assertAcknowledged(ids);
    }

    @Test
    void unreadableDatagramsDoNotEndTheReading() throws IOException {
        SocketAddress server = push();
        for (String text : List.of("", "{", "[1]", "{\"lastRefTime\":\"x\"}", "[".repeat(600))) {
            send(server, text);
        }
        acknowledge(server, 7);

        Site.eventually(() -> {
            loop.runUntilIdle();
            assertThat(acknowledged).contains(7L);
        });
    }

    /** Returns the address that the datagram has come from. */
    private SocketAddress push() throws IOException {
        socket.send(new InetSocketAddress(client.getLocalAddress(), client.getLocalPort()), new byte[1]);
        DatagramPacket packet = new DatagramPacket(new byte[1], 1);
        client.receive(packet);
        return packet.getSocketAddress();
    }

    private void acknowledge(SocketAddress server, long id) throws IOException {
        send(server, "{\"type\":\"push-ack\",\"lastRefTime\":" + id + "}");
    }

    private void send(SocketAddress server, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        client.send(new DatagramPacket(bytes, bytes.length, server));
    }

    private void assertAcknowledged(List<Long> ids) {
        Site.eventually(() -> {
            loop.runUntilIdle();
            assertThat(acknowledged).containsExactlyInAnyOrderElementsOf(ids);
        });
    }
}
