// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import io.grpc.netty.shaded.io.netty.channel.Channel;

/** The server that speaks HTTP/2, whichever port has accepted the connection. Thread: the loop of the connection. */
public interface Http2Server {

    /**
     * Takes a connection over, or closes it.
     *
     * @param then runs on the loop of the connection when it has the handlers of HTTP/2
     */
    void take(Channel connection, Runnable then);

    /** The connection has sent a request that is no call of gRPC: it is not idle. */
    void onRequest(Channel connection);
}
