// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;

/** The transport of one client, for any protocol. Confined to its loop, except where a method says otherwise. */
public interface ClientTransport {

    /** The event loop of the transport. Any thread. */
    EventLoop loop();

    /**
     * Sends a request that the transport's protocol has encoded. The slot must be free. The caller may reuse the
     * array at once.
     */
    void send(byte[] request, int slot);

    /** Closes the connection with a TCP reset. Any thread. */
    void reset();

    /** Stops reading and answering but leaves the connection open. Any thread. */
    void freeze();

    /** Closes the transport normally. Any thread. */
    void close();
}
