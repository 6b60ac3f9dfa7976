// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.roster.bench.wire.ClientTransport;
import io.roster.bench.wire.ConnectionFactory;
import io.roster.bench.wire.HttpTransport;
import io.roster.bench.wire.Security;
import io.roster.bench.wire.TransportListener;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The connection of a Consul client. A subscription takes it for good: each answer to a blocking query is a push, and
 * the next query follows at once. Confined to its loop.
 */
final class ConsulTransport implements ClientTransport, TransportListener {

    private static final Pattern INDEX = Pattern.compile("X-Consul-Index: (\\d+)");

    /** The headers stand in this many bytes at the start of a reply. */
    private static final int HEAD_BYTES = 512;

    private final TransportListener listener;
    private final HttpTransport http;

    /** The path of the subscribed list; empty without a subscription. */
    private String path = "";

    /** The index of the last list; empty before the first one. */
    private String index = "";

    ConsulTransport(ConnectionFactory factory, TransportListener listener) {
        this.listener = listener;
        this.http = HttpTransport.connect(factory, Security.NONE, true, this);
    }

    /**
     * Encodes a subscription. Unlike all other requests, it begins with a slash.
     *
     * @param path the path of a list, with at least one parameter
     */
    static byte[] subscription(String path) {
        return path.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public EventLoop loop() {
        return http.loop();
    }

    @Override
    public void send(byte[] request, int slot) {
        if (!path.isEmpty()) {
            listener.onEnd("a request after a subscription (expected: another client for it)");
        } else if (request[0] == '/') {
            path = new String(request, StandardCharsets.US_ASCII);
            http.send(HttpTransport.request("GET", path, ""), slot);
        } else {
            http.send(request, slot);
        }
    }

    @Override
    public void onReply(int slot, byte[] reply) {
        if (path.isEmpty()) {
            listener.onReply(slot, reply);
            return;
        }
        String head = new String(reply, 0, Math.min(reply.length, HEAD_BYTES), StandardCharsets.US_ASCII);
        Matcher next = INDEX.matcher(head);
        if (!next.find()) {
            listener.onEnd("a list without an index: " + head);
            return;
        }
        String former = index;
        index = next.group(1);
        http.send(HttpTransport.request("GET", path + "&index=" + index, ""), slot);
        if (!index.equals(former)) {
            listener.onPush(reply);
        }
        if (former.isEmpty()) {
            listener.onReply(slot, reply);
        }
    }

    @Override
    public void onPush(byte[] message) {
        listener.onPush(message);
    }

    @Override
    public void onEnd(String reason) {
        listener.onEnd(reason);
    }

    @Override
    public void reset() {
        http.reset();
    }

    @Override
    public void freeze() {
        http.freeze();
    }

    @Override
    public void close() {
        http.close();
    }
}
