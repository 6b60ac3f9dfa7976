// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.roster.server.loop.EventLoop;

/**
 * Answers the first request of each connection, and so decides whether a client may set up a session. A stopping member
 * rejects it while another member is usable. A proxy may still choose this one, and the client would have to move
 * twice. Thread: any.
 */
final class ServerChecks {

    /** A Java client that still has its former connection tries again without a pause. */
    private static final long REJECTION_DELAY_MS = 100;

    /** Not an ErrorResponse, which only some clients take for a failed check. */
    private static final Status STOPPING =
            Status.UNAVAILABLE.withDescription("this server is stopping; use another member");

    private final SessionParts parts;
    private final NextConnections nextConnections;
    private final EventLoop loop;
    private volatile boolean isStopping;

    ServerChecks(SessionParts parts, NextConnections nextConnections, EventLoop loop) {
        this.parts = parts;
        this.nextConnections = nextConnections;
        this.loop = loop;
    }

    void onStopping() {
        isStopping = true;
    }

    boolean rejectsClients() {
        return isStopping && parts.hasAnotherServer();
    }

    void answer(NacosConnection connection, String clientIp, StreamObserver<Object> response) {
        if (rejectsClients()) {
            loop.after(REJECTION_DELAY_MS, () -> response.onError(STOPPING.asRuntimeException()));
            return;
        }
        nextConnections.onServerCheck(connection, clientIp);
        new NacosResponseWriter(response, "ServerCheckResponse").ok(json -> {
            json.writeStringField("connectionId", connection.id());
            json.writeBooleanField("supportAbilityNegotiation", true);
        });
    }
}
