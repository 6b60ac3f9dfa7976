// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.roster.bench.wire.ClientTransport;
import io.roster.bench.wire.GrpcConnection;
import io.roster.bench.wire.RawMessages;
import io.roster.bench.wire.TransportListener;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The transport of an etcd client: unary calls, one stream that keeps the client's lease alive, and one stream for all
 * its watches. Confined to its loop.
 */
final class EtcdTransport implements ClientTransport {

    private static final MethodDescriptor<byte[], byte[]> GRANT = method(MethodType.UNARY, "Lease/LeaseGrant");
    private static final MethodDescriptor<byte[], byte[]> KEEP_ALIVE =
            method(MethodType.BIDI_STREAMING, "Lease/LeaseKeepAlive");
    private static final MethodDescriptor<byte[], byte[]> PUT = method(MethodType.UNARY, "KV/Put");
    private static final MethodDescriptor<byte[], byte[]> DELETE = method(MethodType.UNARY, "KV/DeleteRange");
    private static final MethodDescriptor<byte[], byte[]> RANGE = method(MethodType.UNARY, "KV/Range");
    private static final MethodDescriptor<byte[], byte[]> WATCH = method(MethodType.BIDI_STREAMING, "Watch/Watch");

    private static final int HEADER = 1;
    private static final int HEADER_REVISION = 3;
    private static final int LEASE_ID = 2;
    private static final int KEEP_ALIVE_ID = 1;
    private static final int PUT_LEASE = 3;
    private static final int CREATE_WATCH = 1;
    private static final int START_REVISION = 3;
    private static final int CREATED = 3;

    /**
     * Lets the server answer a query without asking the other members, as etcd's naming library does for the first
     * list. The watch starts after the revision of the list, so no change is lost.
     */
    private static final byte[] SERIALIZABLE = EtcdMessage.EMPTY.with(7, 1).toByteArray();

    private final GrpcConnection connection;
    private final TransportListener listener;

    /** The field with the client's lease, as it follows each PutRequest. */
    private byte[] leaseField = {};

    private @Nullable Future<?> keepAlive;
    private @Nullable ClientCall<byte[], byte[]> watches;

    /** The slots of watches that the server has not confirmed. It confirms them in the order of the requests. */
    private final Queue<Integer> unconfirmed = new ArrayDeque<>();

    EtcdTransport(GrpcConnection connection, TransportListener listener) {
        this.connection = connection;
        this.listener = listener;
    }

    private static MethodDescriptor<byte[], byte[]> method(MethodType type, String name) {
        return RawMessages.method(type, "etcdserverpb." + name);
    }

    @Override
    public EventLoop loop() {
        return connection.loop();
    }

    @Override
    public void send(byte[] request, int slot) {
        byte[] message = EtcdRequest.messageOf(request);
        switch (EtcdRequest.of(request)) {
            case GRANT ->
                call(GRANT, message, response -> {
                    keepAlive(EtcdMessage.parse(response).number(LEASE_ID));
                    listener.onReply(slot, response);
                });
            case PUT -> call(PUT, joined(message, leaseField), response -> listener.onReply(slot, response));
            case KEEP -> call(PUT, message, response -> listener.onReply(slot, response));
            case DELETE -> call(DELETE, message, response -> listener.onReply(slot, response));
            case RANGE -> call(RANGE, message, response -> listener.onReply(slot, response));
            case WATCH ->
                call(RANGE, joined(message, SERIALIZABLE), list -> {
                    listener.onPush(list);
                    watch(message, list, slot);
                });
        }
    }

    private void call(
            MethodDescriptor<byte[], byte[]> method, byte[] message, GrpcConnection.ResponseListener responses) {
        connection.request(method, message, listener, responses);
    }

    private static byte[] joined(byte[] message, byte[] field) {
        byte[] joined = Arrays.copyOf(message, message.length + field.length);
        System.arraycopy(field, 0, joined, message.length, field.length);
        return joined;
    }

    /** Renews the lease after each third of its time, as etcd's Go client does. */
    private void keepAlive(long lease) {
        leaseField = EtcdMessage.EMPTY.with(PUT_LEASE, lease).toByteArray();
        byte[] renewal = EtcdMessage.EMPTY.with(KEEP_ALIVE_ID, lease).toByteArray();
        ClientCall<byte[], byte[]> stream = connection.open(KEEP_ALIVE, listener, response -> {});
        long periodMs = TimeUnit.SECONDS.toMillis(EtcdProtocol.LEASE_S) / 3;
        keepAlive = loop().scheduleAtFixedRate(
                        () -> stream.sendMessage(renewal), periodMs, periodMs, TimeUnit.MILLISECONDS);
    }

    /** Watches the changes after a list. The first fields of a watch are the same as those of the query. */
    private void watch(byte[] query, byte[] list, int slot) {
        ClientCall<byte[], byte[]> stream = watches;
        if (stream == null) {
            stream = connection.open(WATCH, listener, this::onWatchResponse);
            watches = stream;
        }
        long revision = EtcdMessage.parse(list).message(HEADER).number(HEADER_REVISION);
        unconfirmed.add(slot);
        stream.sendMessage(EtcdMessage.EMPTY
                .with(CREATE_WATCH, EtcdMessage.parse(query).with(START_REVISION, revision + 1))
                .toByteArray());
    }

    private void onWatchResponse(byte[] response) {
        if (!unconfirmed.isEmpty() && EtcdMessage.parse(response).number(CREATED) == 1) {
            listener.onReply(unconfirmed.remove(), response);
        } else {
            listener.onPush(response);
        }
    }

    @Override
    public void reset() {
        loop().execute(this::stopKeepAlive);
        connection.reset();
    }

    @Override
    public void freeze() {
        loop().execute(this::stopKeepAlive);
        connection.freeze();
    }

    @Override
    public void close() {
        loop().execute(this::stopKeepAlive);
        connection.close();
    }

    private void stopKeepAlive() {
        if (keepAlive != null) {
            keepAlive.cancel(false);
        }
    }
}
