// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.it.fixture.Timeouts;
import io.roster.server.security.authentication.ApiToken;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A client of the main port. Unlike that of the JDK, it reads a response that comes before the end of its request. */
record HttpPort(int port) {

    static final String FORM = "application/x-www-form-urlencoded";
    static final String JSON = "application/json";

    /** Sends a request to a route such as {@code GET /metrics}. */
    Response send(ApiToken token, String route, String type, ByteString body) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) Timeouts.EVENT.toMillis());
            socket.setTcpNoDelay(true);
            String head = route + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: Bearer "
                    + token.secret() + "\r\nContent-Type: " + type + "\r\nContent-Length: " + body.size() + "\r\n\r\n";
            try {
                OutputStream out = new BufferedOutputStream(socket.getOutputStream(), 128 << 10);
                copyFromUtf8(head).concat(body).writeTo(out);
                out.flush();
            } catch (SocketException closedEarly) {
                // Reading fails, too, unless the server has responded.
            }
            return read(socket.getInputStream());
        }
    }

    private static Response read(InputStream in) throws IOException {
        String start = new String(in.readNBytes("HTTP/1.1 200".length()), StandardCharsets.UTF_8);
        if (start.isEmpty()) {
            throw new IOException("the server has closed the connection");
        }
        int status = Integer.parseInt(start.substring("HTTP/1.1 ".length()));
        if (status < 400) {
            // The body can be an endless stream of events.
            return new Response(Response.Kind.ACCEPTED, start);
        }
        String rest = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        Response.Kind kind = status == 401 || status == 403
                ? Response.Kind.DENIED
                : rest.contains("the server failed") ? Response.Kind.FAILED : Response.Kind.REJECTED;
        return new Response(
                kind, status + " " + rest.substring(rest.indexOf("\r\n\r\n")).strip());
    }

    /** Creates what {@link ValidValues} names; an earlier call may have removed it. */
    void createData() throws IOException {
        for (String route : List.of("POST /nacos/v1/ns/instance", "POST /nacos/v1/cs/configs")) {
            Response response = send(SmallServer.OPERATOR, route, FORM, copyFromUtf8(ValidValues.formWithout("")));
            assertThat(response.kind()).as("%s: %s", route, response).isEqualTo(Response.Kind.ACCEPTED);
        }
    }
}
