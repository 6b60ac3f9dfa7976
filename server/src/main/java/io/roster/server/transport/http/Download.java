// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** A response of a known size that is sent in parts, as fast as the client reads. Used by one thread that may wait. */
public final class Download {

    private final HttpConnection connection;

    Download(HttpConnection connection) {
        this.connection = connection;
    }

    /** Returns when the part is written. The caller must not change it afterwards. */
    public void send(byte[] part, long timeoutMs) throws IOException {
        // Checked before, not after: a client may leave as soon as it has the last part.
        if (!connection.channel().isActive()) {
            throw new IOException("the client has disconnected");
        }
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        connection.send(new DefaultHttpContent(Unpooled.wrappedBuffer(part)), () -> written.complete(true));
        Threads.await(written, timeoutMs, "waiting for the client to read");
    }

    /** Ends the response after its last part. */
    public void end() {
        connection.send(LastHttpContent.EMPTY_LAST_CONTENT, () -> {});
    }
}
