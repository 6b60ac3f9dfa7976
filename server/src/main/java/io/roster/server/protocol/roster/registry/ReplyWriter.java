// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.grpc.EncodedMessage;
import io.roster.server.transport.grpc.GrpcOutboundStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the replies of one stream; each request gets exactly one. Confined to the stream's loop; an acknowledgement
 * that arrives on another loop is posted to it.
 */
final class ReplyWriter {

    private final EventLoop loop;
    private final GrpcOutboundStream out;
    private final Runnable onAnswered;
    private int outstanding;

    /**
     * @param onAnswered called after each reply to an outstanding request
     */
    ReplyWriter(EventLoop loop, GrpcOutboundStream out, Runnable onAnswered) {
        this.loop = loop;
        this.out = out;
        this.onAnswered = onAnswered;
    }

    /** The number of requests that have no reply yet. */
    int outstanding() {
        return outstanding;
    }

    /**
     * An acknowledgement that answers a request. The request counts as outstanding from now on.
     *
     * @param onApplied runs before the answer, on the stream's loop, if the command was applied
     */
    <T extends @Nullable Object> Ack<T> answering(long requestId, Runnable onApplied) {
        expect();
        return outcome -> complete(() -> {
            RegistryException refusal = outcome.refusal();
            if (refusal == null) {
                onApplied.run();
                ok(requestId, outcome.revision());
            } else {
                refuse(requestId, refusal);
            }
        });
    }

    /** Counts a request as outstanding until {@link #complete} is called for it. */
    void expect() {
        outstanding++;
    }

    /** Writes the answer of an outstanding request. Any thread. */
    void complete(Runnable answer) {
        if (loop.inLoop()) {
            finish(answer);
        } else {
            loop.execute(() -> finish(answer));
        }
    }

    private void finish(Runnable answer) {
        outstanding--;
        answer.run();
        onAnswered.run();
    }

    void ok(long requestId, long revision) {
        out.send(NativeEncoder.ok(requestId, revision));
    }

    void refuse(long requestId, RegistryException refusal) {
        send(rejection(requestId, refusal));
    }

    static Reply.Builder replyTo(long requestId, Outcome<?> outcome) {
        RegistryException refusal = outcome.refusal();
        return refusal == null
                ? Reply.newBuilder()
                        .setRequestId(requestId)
                        .setCode(Reply.Code.CODE_OK)
                        .setRevision(outcome.revision())
                : rejection(requestId, refusal);
    }

    private static Reply.Builder rejection(long requestId, RegistryException refusal) {
        return Reply.newBuilder()
                .setRequestId(requestId)
                .setCode(ReplyCodes.of(refusal.code()))
                .setMessage(refusal.text())
                .setField(refusal.field())
                .setRetryAfterMs(refusal.retryAfterMs());
    }

    void send(Reply.Builder reply) {
        sendEncoded(ServerMessage.newBuilder().setReply(reply).build());
    }

    /**
     * Sends a list.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if the client has too many long messages that it has not read
     */
    void sendIfRoom(EncodedMessage list) {
        if (!out.hasRoomFor(list)) {
            throw out.refusal();
        }
        out.send(list);
    }

    /** Sends a message, encoded or not. */
    void sendEncoded(Object message) {
        out.send(message);
    }
}
