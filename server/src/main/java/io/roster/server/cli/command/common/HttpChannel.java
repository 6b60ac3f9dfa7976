// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.roster.proto.xds.Listener;
import io.roster.server.text.CommandLineText;
import io.roster.server.transport.StaleReads;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URL;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Makes unary calls with HTTP/1.1 on the main port. Starting gRPC would take longer than all the rest of a command. Used by one thread. */
final class HttpChannel extends Channel {

    static final int CONNECT_TIMEOUT_MS = 3_000;

    private final String address;
    private final @Nullable SSLSocketFactory tls;
    private boolean hasEchoed;

    /** @param tls null for plain text */
    HttpChannel(String address, @Nullable SSLSocketFactory tls) {
        this.address = address;
        this.tls = tls;
        // The JDK would repeat a change whose answer is lost.
        System.setProperty("sun.net.http.retryPost", "false");
    }

    /**
     * Checks whether the address is a main port that responds to this caller.
     *
     * @return OK if it is, DEADLINE_EXCEEDED if it is slow, else what came instead; null if it speaks another protocol,
     *     as a gRPC port does
     * @throws IOException if it accepts no connection
     */
    @Nullable
    Status probe() throws IOException {
        HttpURLConnection http = open("health/live");
        http.setRequestProperty(CommandLineText.HEADER, "true");
        http.setReadTimeout(CONNECT_TIMEOUT_MS);
        try {
            http.connect();
        } catch (SSLException refused) {
            return refused.getCause() instanceof CertificateException
                    ? Status.UNAVAILABLE.withDescription("its certificate is not accepted: " + refused.getMessage()
                            + "; check the host name and --ca")
                    : null;
        }
        try {
            int code = http.getResponseCode();
            if (code != HttpURLConnection.HTTP_OK) {
                return code < 0 ? null : failedProbe(http, refusal(http).getDescription());
            }
            hasEchoed = http.getHeaderField(CommandLineText.HEADER) != null;
            try (InputStream answer = http.getInputStream()) {
                answer.readNBytes(1_024);
            }
            return String.valueOf(http.getContentType()).startsWith("text/html")
                    ? failedProbe(http, "a web page of another application")
                    : Status.OK;
        } catch (SocketTimeoutException slow) {
            // A port with another protocol rejects the request at once.
            return Status.DEADLINE_EXCEEDED.withDescription("it accepts connections, but does not respond");
        } catch (IOException other) {
            return null;
        }
    }

    /** Whether the response to the {@link #probe} has repeated {@link CommandLineText#HEADER}, as servers do since 0.10. */
    boolean hasEchoed() {
        return hasEchoed;
    }

    /** Whether the server says that it accepts clients. */
    boolean isReady() {
        try {
            HttpURLConnection http = open("health/ready");
            http.setReadTimeout(CONNECT_TIMEOUT_MS);
            return http.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException unknown) {
            return false;
        }
    }

    private Status failedProbe(HttpURLConnection http, @Nullable String problem) throws IOException {
        String advice = switch (http.getResponseCode()) {
            case 200, 403, 404 -> "; check the path in --server, and that a proxy forwards it";
            case 400 -> tls == null ? "; a port with TLS needs https://" : "";
            default -> "";
        };
        return Status.UNAVAILABLE.withDescription("GET " + http.getURL().getPath() + ": " + problem + advice);
    }

    /**
     * Requests a file. The caller reads the body.
     *
     * @param token empty for none
     * @throws io.grpc.StatusRuntimeException if the server rejects the request
     */
    HttpURLConnection get(String path, String token, int readTimeoutMs) throws IOException {
        HttpURLConnection http = open(path);
        http.setReadTimeout(readTimeoutMs);
        if (!token.isEmpty()) {
            http.setRequestProperty("Authorization", "Bearer " + token);
        }
        // These routes have no gRPC code in their errors.
        Status status = switch (http.getResponseCode()) {
            case 200 -> Status.OK;
            case 400 -> Status.FAILED_PRECONDITION;
            case 403 -> token.isEmpty() ? Status.UNAUTHENTICATED : Status.PERMISSION_DENIED;
            case 404 -> Status.UNIMPLEMENTED;
            case 502, 503, 504 -> Status.UNAVAILABLE;
            default -> Status.UNKNOWN;
        };
        if (!status.isOk()) {
            throw status.withDescription(refusal(http).getDescription()).asRuntimeException();
        }
        return http;
    }

    private HttpURLConnection open(String path) throws IOException {
        HttpURLConnection http = (HttpURLConnection)
                new URL((tls == null ? "http://" : "https://") + address + '/' + path).openConnection();
        if (http instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(tls);
        }
        http.setInstanceFollowRedirects(false);
        http.setConnectTimeout(CONNECT_TIMEOUT_MS);
        return http;
    }

    @Override
    public String authority() {
        return address;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return new Call<>(method);
    }

    /** Reads the body of an error, which has a code and a message. */
    private static Status refusal(HttpURLConnection http) throws IOException {
        Status status = switch (http.getResponseCode()) {
            // The server has no route for the call. A missing item has its code in the body.
            case 404 -> Status.UNIMPLEMENTED;
            case 502, 503, 504 -> Status.UNAVAILABLE;
            default -> Status.UNKNOWN;
        };
        String reason = Objects.toString(http.getResponseMessage(), "");
        String location = http.getHeaderField("Location");
        status = status.withDescription(("HTTP status " + http.getResponseCode() + ' ' + reason).strip()
                + (location == null ? "" : ", to " + location));
        InputStream body = http.getErrorStream();
        if (body == null) {
            return status;
        }
        try (JsonParser json = new JsonFactory().createParser(body.readNBytes(1 << 20))) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                if (token == JsonToken.VALUE_STRING && "code".equals(json.currentName())) {
                    status = Status.Code.valueOf(json.getText().toUpperCase(Locale.ROOT))
                            .toStatus()
                            .withDescription(status.getDescription());
                } else if (token == JsonToken.VALUE_STRING && "message".equals(json.currentName())) {
                    status = status.withDescription(json.getText());
                }
            }
        } catch (IOException | IllegalArgumentException fromProxy) {
            return status;
        }
        return status;
    }

    /** Has its answer when {@link #sendMessage} returns. */
    private final class Call<Q, R> extends ClientCall<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private @Nullable Listener<R> listener;
        private @Nullable String authorization;

        Call(MethodDescriptor<Q, R> method) {
            this.method = method;
        }

        @Override
        public void start(Listener<R> responses, Metadata headers) {
            listener = responses;
            authorization = headers.get(Connection.AUTHORIZATION);
        }

        @Override
        public void sendMessage(Q request) {
            Listener<R> responses = Objects.requireNonNull(listener);
            Status status = Status.OK;
            Metadata trailers = new Metadata();
            try {
                HttpURLConnection http = post(request);
                if (http.getResponseCode() == HttpURLConnection.HTTP_OK) {
                    try (InputStream body = http.getInputStream()) {
                        responses.onMessage(method.parseResponse(
                                new ByteArrayInputStream(body.readNBytes(Connection.MAX_RESPONSE_BYTES))));
                    }
                } else {
                    status = refusal(http);
                }
                if (http.getHeaderField(StaleReads.HEADER) != null) {
                    trailers.put(StaleReads.TRAILER, http.getHeaderField(StaleReads.HEADER));
                }
            } catch (IOException failure) {
                status = Status.UNAVAILABLE.withCause(failure);
            }
            responses.onClose(status, trailers);
        }

        private HttpURLConnection post(Q request) throws IOException {
            HttpURLConnection http = open(method.getFullMethodName());
            http.setReadTimeout((int) TimeUnit.SECONDS.toMillis(Connection.TIMEOUT_S));
            http.setRequestProperty("Content-Type", "application/proto");
            http.setRequestProperty(CommandLineText.HEADER, "true");
            if (authorization != null) {
                http.setRequestProperty("Authorization", authorization);
            }
            http.setDoOutput(true);
            try (InputStream encoded = method.streamRequest(request);
                    OutputStream body = http.getOutputStream()) {
                encoded.transferTo(body);
            }
            return http;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void halfClose() {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {}
    }
}
