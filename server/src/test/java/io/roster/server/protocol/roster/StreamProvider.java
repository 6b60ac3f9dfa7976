// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import com.google.protobuf.ByteString;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.server.fixture.TestNode;
import io.roster.server.fixture.WireProvider;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/** A provider on a Connect stream, which resumes its session as the SDK does. */
public final class StreamProvider implements WireProvider.WithStream {
    private final ClientKind kind;
    private final long gracePeriodMs;
    private final Map<String, String> metadata;
    private final Deque<NativeWireServer> servers = new ArrayDeque<>();
    private final Deque<TestStream> streams = new ArrayDeque<>();
    private ByteString session = ByteString.EMPTY;

    public StreamProvider(ClientKind kind, long gracePeriodMs, Map<String, String> metadata) {
        this.kind = kind;
        this.gracePeriodMs = gracePeriodMs;
        this.metadata = metadata;
    }

    @Override
    public void connect(TestNode node) {
        servers.add(new NativeWireServer(node));
        streams.add(servers.getLast().connects());
    }

    @Override
    public void sendHandshake() {
        ClientMessage.Builder hello = ClientMessages.hello(kind, session);
        hello.getHelloBuilder().setGracePeriodMs(gracePeriodMs);
        streams.getLast().send(hello);
    }

    @Override
    public void register() {
        streams.getLast()
                .requestOk(ClientMessages.register(
                        SERVICE, ClientMessages.instance(IP, PORT).putAllMetadata(metadata)));
        session = streams.getLast().welcome().getSession();
    }

    @Override
    public void heartbeat() {
        streams.getLast().requestOk(ClientMessages.heartbeat());
    }

    @Override
    public void breakStream() {
        streams.getLast().cancels();
    }

    @Override
    public void leave() {
        if (kind == ClientKind.CLIENT_KIND_IP_PORT) {
            // After the loss of a member, the reply waits for subscribers that may return.
            streams.getLast().send(ClientMessages.deregister(SERVICE));
        }
        streams.getLast().halfCloses();
    }

    @Override
    public void close() {
        servers.forEach(NativeWireServer::close);
    }
}
