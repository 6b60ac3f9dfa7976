// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.grpc.ServerCall;
import io.grpc.Status;
import io.roster.server.client.ClientNetwork;
import io.roster.server.client.CloseReason;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.JsonReader;
import io.roster.server.protocol.nacos.model.UnservedFeature;
import io.roster.server.push.Fanout;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.grpc.StreamCall;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bidirectional stream of a connection, with which Nacos clients register themselves. The client's first message is
 * a ConnectionSetupRequest; all later ones acknowledge messages of the server.
 */
final class SetupStream extends StreamCall<InboundPayload> {

    private static final Logger log = LoggerFactory.getLogger(SetupStream.class);

    private static final String SETUP = "ConnectionSetupRequest";

    private final SessionParts parts;
    private final SharedSessionState shared;
    private final NacosConnection connection;
    private @Nullable NacosSession session;

    SetupStream(SessionParts parts, SharedSessionState shared, Fanout fanout, ServerCall<?, Object> call) {
        super(call, fanout, parts.limits());
        this.parts = parts;
        this.shared = shared;
        this.connection = NacosConnection.of(call.getAttributes());
    }

    @Override
    protected void handle(InboundPayload message) {
        try {
            if (message.isTooLong() || message.refusal() != null) {
                throw new IOException(
                        "the message is too large (expected: at most " + PartialMessageBudget.PUBLIC_BYTES + " bytes)");
            }
            if (message.type().equals(SETUP)) {
                setUp(SetupBody.read(message.body()), message.clientIp());
            } else if (session != null) {
                session.touch();
                if (message.type().equals(ClientReports.Report.TYPE)) {
                    session.configs().onReport(ClientReports.Report.read(message.body()));
                } else {
                    session.onAck(PushAckBody.read(message.body()));
                }
            }
        } catch (IOException unreadable) {
            onUnreadable(message.type(), unreadable);
        }
        out().handled();
    }

    /**
     * A malformed acknowledgement is ignored. A malformed setup request ends the stream, because the client would wait
     * for the answer for ever.
     */
    private void onUnreadable(String type, IOException unreadable) {
        log.debug("{} of {} cannot be read: {}", type, connection.id(), unreadable.getMessage());
        if (session == null) {
            close(
                    Status.INVALID_ARGUMENT.withDescription(JsonReader.problem(unreadable)),
                    CloseReason.LOST,
                    "its setup request cannot be read");
        }
    }

    private void setUp(SetupBody setup, String clientIp) {
        ConnectionBasedClient client = new ConnectionBasedClient(
                connection.id(), setup.info(connection.peer()).reporting(clientIp, ""), loop().nowMs());
        if (session != null) {
            refuse(RegistryException.of(
                    RegistryException.Code.INVALID_ARGUMENT,
                    "the connection is already set up; send only one setup request"));
            return;
        }
        if (!parts.clients().open(client)) {
            refuse(parts.clients().tooMany(client.info().principal()));
            return;
        }
        client.connection(out().connection());
        UnservedFeature unserved = setup.unserved();
        if (unserved != null) {
            log.warn(
                    ClientNetwork.logMarker(client.info().address()),
                    "{} has connected to use {}, which Roster does not serve. Its calls will fail; point it to a Nacos server",
                    client,
                    unserved.text());
        }
        ConnectionStart start = shared.nextConnections().onHandshake(client.info());
        if (setup.isAwaitingAbilities()) {
            out().send(Payloads.of("SetupAckRequest", json -> {
                json.writeObjectFieldStart("headers");
                json.writeEndObject();
                json.writeObjectFieldStart("abilityTable");
                json.writeBooleanField("fuzzyWatch", true);
                if (parts.kinds().hasPersistent()) {
                    json.writeBooleanField("supportPersistentInstanceByGrpc", true);
                }
                json.writeEndObject();
                json.writeStringField("module", "internal");
            }));
        }
        NacosSession opened = new NacosSession(parts, shared, connection, client, start, fanout(), out());
        session = opened;
        if (!connection.open(opened, memory())) {
            opened.end(CloseReason.LOST, "its connection ended");
        } else if (shared.serverChecks().rejectsClients()) {
            // The stop has begun since its check.
            opened.reset();
        }
    }

    @Override
    protected void onWritable() {
        if (session != null) {
            session.onWritable();
        }
    }

    @Override
    protected void onHalfClosed() {
        // In this order: gRPC may report the end of the call at once, which would count as a lost client.
        end(CloseReason.GRACEFUL, "the client closed its stream");
        out().close(Status.OK);
    }

    @Override
    protected void onEnd(CloseReason reason, String message) {
        if (session != null) {
            session.end(reason, message);
        }
    }
}
