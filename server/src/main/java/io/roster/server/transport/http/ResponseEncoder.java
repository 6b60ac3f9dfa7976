// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseEncoder;

/** Encodes the HTTP/1.1 responses of a connection, and omits the body after a HEAD request. Confined to its loop. */
final class ResponseEncoder extends HttpResponseEncoder {

    private final HttpConnection connection;

    ResponseEncoder(HttpConnection connection) {
        this.connection = connection;
    }

    @Override
    protected boolean isContentAlwaysEmpty(HttpResponse response) {
        return connection.isHeadRequest() || super.isContentAlwaysEmpty(response);
    }
}
