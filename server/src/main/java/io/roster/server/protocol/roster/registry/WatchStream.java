// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.grpc.ServerCall;
import io.grpc.Status;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.CloseReason;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.call.OpenStreams;
import io.roster.server.push.Outbox;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.grpc.CallerAttributes;
import io.roster.server.transport.grpc.StreamCall;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One Watch call: a client that registers nothing and subscribes to one service. */
public final class WatchStream extends StreamCall<WatchRequest> implements OpenStreams.OpenStream {

    private final ConnectParts parts;
    private final Caller caller;
    private @Nullable ConnectionBasedClient client;
    private @Nullable Outbox outbox;

    WatchStream(ConnectParts parts, ServerCall<?, Object> call) {
        super(call, parts.fanouts().here(), parts.limits());
        this.parts = parts;
        this.caller = CallerAttributes.of(parts.access(), call.getAttributes());
    }

    /** Starts at once: a request that waited for the half-close would hold memory that no budget counts. */
    @Override
    protected void handle(WatchRequest message) {
        whileOpen(() -> watch(message));
    }

    @Override
    protected void onHalfClosed() {
        if (client == null) {
            refuse(RegistryException.invalid("request", "none", "one WatchRequest"));
        }
    }

    private void watch(WatchRequest request) {
        if (client != null) {
            throw RegistryException.invalid("request", "several", "one WatchRequest");
        }
        ServiceName service = parts.decoder().service(request.getService());
        parts.access().authorize(caller, Role.READ, service, "Watch");
        View view = parts.decoder().view(request.getView());
        long have = parts.have(request.hasHave(), request.getHave());
        ConnectionBasedClient watcher = openClient();
        client = watcher;
        outbox = fanout().open(watcher, NativeEncoder.of(request.getAcceptsParts()), out());
        // The caller is authorized again below, because its permissions may have changed before this stream was added
        // here.
        parts.streams().add(this);
        outbox.subscribe(service, view, have, revision -> reauthorize());
    }

    private ConnectionBasedClient openClient() {
        ClientInfo info = new ClientInfo(
                "unary",
                peer().address(),
                caller.authenticatedName(),
                "",
                "Watch",
                Map.of(),
                System.currentTimeMillis());
        String id = peer().address() + '/' + parts.streams().nextSerial();
        return parts.clients().openSubscriber(id, info);
    }

    @Override
    protected void onWritable() {
        if (outbox != null) {
            outbox.onReady();
        }
    }

    @Override
    public void goAway(GoAway reason) {
        onLoop(() -> {
            out().send(ServerMessage.newBuilder().setGoAway(reason).build());
            close(
                    Status.UNAVAILABLE.withDescription("the server is stopping; watch again"),
                    CloseReason.GRACEFUL,
                    "the server asked it to reconnect");
        });
    }

    @Override
    public void reauthorize() {
        whileOpen(() -> {
            if (outbox != null) {
                outbox.services().forEach(service -> parts.access().authorize(caller, Role.READ, service, "Watch"));
            }
        });
    }

    @Override
    protected void onEnd(CloseReason reason, String message) {
        parts.streams().remove(this);
        if (client != null) {
            parts.clients().close(client, reason, message);
        }
        if (outbox != null) {
            // Callers end a Watch by cancelling it, so a broken stream says nothing.
            outbox.close(CloseReason.GRACEFUL);
        }
    }
}
