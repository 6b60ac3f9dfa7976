// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.roster.server.outcome.RegistryException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The format of requests outside the Nacos APIs: plain JSON or text, and errors in the format of Spring Boot. */
public final class PlainApi implements HttpApi {

    public static final PlainApi INSTANCE = new PlainApi();

    private PlainApi() {}

    /**
     * The body of an error.
     *
     * @param timestamp ISO 8601
     * @param error the status in words
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record ErrorBody(
            String timestamp,
            int status,
            String error,
            String message,
            String path,
            @Nullable Map<String, Object> coded) {}

    @Override
    public void writeData(Exchange exchange, @Nullable Object data) {
        if (data instanceof String text) {
            exchange.text(200, text);
        } else {
            exchange.json(200, data == null ? "" : data);
        }
    }

    @Override
    public void writeError(Exchange exchange, HttpError error) {
        writeError(exchange, error.status(), error.text(), error.codedFor(exchange));
    }

    /** Answers with an error. */
    public static void writeError(Exchange exchange, int status, String message) {
        writeError(exchange, status, message, null);
    }

    private static void writeError(Exchange exchange, int status, String message, @Nullable Map<String, Object> coded) {
        exchange.json(
                status,
                new ErrorBody(
                        Instant.now().truncatedTo(ChronoUnit.MILLIS).toString(),
                        status,
                        HttpResponseStatus.valueOf(status).reasonPhrase(),
                        message,
                        exchange.path(),
                        coded));
    }

    /** People who have logged in to the console can use these paths in their browser, too. */
    @Override
    public @Nullable String token(Exchange exchange) {
        String token = HttpApi.super.token(exchange);
        return token == null ? SessionCookie.read(exchange) : token;
    }

    @Override
    public HttpError error(RegistryException refusal) {
        int status = switch (refusal.code()) {
            case INVALID_ARGUMENT, FAILED_PRECONDITION, UNIMPLEMENTED -> 400;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, ABORTED -> 409;
            case RESOURCE_EXHAUSTED, UNAVAILABLE -> 503;
            case INTERNAL -> 500;
            case UNAUTHENTICATED, PERMISSION_DENIED -> 403;
        };
        return new HttpError(status, HttpError.Kind.OTHER, refusal.sentence(), refusal.retryAfterMs());
    }
}
