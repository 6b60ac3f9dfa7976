// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import com.google.common.primitives.Bytes;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import java.util.Arrays;

/** A client's Connect stream, and the unary calls that publish its configurations. */
final class NativeTransport extends ClientCall.Listener<byte[]> implements ClientTransport {

    private static final MethodDescriptor<byte[], byte[]> CONNECT =
            RawMessages.method(MethodDescriptor.MethodType.BIDI_STREAMING, "roster.v1.Registry/Connect");

    private static final MethodDescriptor<byte[], byte[]> PUBLISH = RawMessages.method(
            MethodDescriptor.MethodType.UNARY, ConfigGrpc.getPublishMethod().getFullMethodName());

    /** Stands before a request for {@link #PUBLISH}. No protobuf message begins with this byte. */
    private static final byte PUBLISH_MARK = 0;

    private static final byte[] PUBLISHED = ServerMessage.newBuilder()
            .setReply(Reply.newBuilder().setRequestId(1).setCode(Reply.Code.CODE_OK))
            .build()
            .toByteArray();

    private final GrpcConnection connection;
    private final TransportListener listener;
    private final ClientCall<byte[], byte[]> call;

    NativeTransport(GrpcConnection connection, TransportListener listener) {
        this.connection = connection;
        this.listener = listener;
        this.call = connection.call(CONNECT);
    }

    /** Encodes a request for {@link #send}. */
    static byte[] publishing(PublishConfigRequest request) {
        return Bytes.concat(new byte[] {PUBLISH_MARK}, request.toByteArray());
    }

    NativeTransport start(Metadata headers) {
        call.start(this, headers);
        call.request(Integer.MAX_VALUE);
        return this;
    }

    @Override
    public EventLoop loop() {
        return connection.loop();
    }

    /** gRPC copies the message before this method returns, except while the connection is being opened. */
    @Override
    public void send(byte[] request, int slot) {
        if (request[0] == PUBLISH_MARK) {
            byte[] message = Arrays.copyOfRange(request, 1, request.length);
            connection.request(PUBLISH, message, listener, response -> listener.onReply(slot, PUBLISHED));
            return;
        }
        request[NativeFrame.REQUEST_SLOT] = (byte) slot;
        call.sendMessage(request);
    }

    @Override
    public void onMessage(byte[] message) {
        int position = NativeFrame.slotPosition(message);
        if (position > 0) {
            listener.onReply(message[position], message);
        } else {
            listener.onPush(message);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        listener.onEnd(Statuses.text(status));
    }

    @Override
    public void reset() {
        connection.reset();
    }

    @Override
    public void freeze() {
        connection.freeze();
    }

    @Override
    public void close() {
        connection.close();
    }
}
