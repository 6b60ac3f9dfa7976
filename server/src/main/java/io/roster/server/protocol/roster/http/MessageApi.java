// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.grpc.Status;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.RejectedClients;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpApi;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.PlainApi;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How calls over HTTP carry credentials and errors: as the Connect protocol says. Stateless; thread: any. */
final class MessageApi implements HttpApi {

    static final MessageApi INSTANCE = new MessageApi();

    private MessageApi() {}

    /** The body of an error. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record ErrorBody(
            String code, String message, @Nullable Map<String, Object> coded) {}

    @Override
    public void writeData(Exchange exchange, @Nullable Object data) {
        exchange.json(200, data == null ? "" : data);
    }

    @Override
    public void writeError(Exchange exchange, HttpError error) {
        String code = error instanceof MessageError known ? known.code() : code(error.status());
        exchange.json(error.status(), new ErrorBody(code, error.textFor(exchange), error.codedFor(exchange)));
    }

    /** The code of an error that the port itself has found. */
    private static String code(int status) {
        return switch (status) {
            case 400, 413, 415 -> "invalid_argument";
            case 401 -> "unauthenticated";
            case 403 -> "permission_denied";
            case 404, 405 -> "unimplemented";
            case 503 -> "unavailable";
            default -> "internal";
        };
    }

    @Override
    public HttpError error(RegistryException refusal) {
        return MessageError.of(Status.Code.valueOf(refusal.code().name()), refusal.sentence(), refusal.retryAfterMs());
    }

    /** The parameter {@code encoding} is the format of the message. */
    @Override
    public boolean hasCharsetParameter() {
        return false;
    }

    /** Programs send the header, the pages of the console a cookie. */
    @Override
    public @Nullable String token(Exchange exchange) {
        return PlainApi.INSTANCE.token(exchange);
    }

    @Override
    public boolean isRegistration(Exchange exchange) {
        return RejectedClients.NATIVE_CALLS.stream().anyMatch(exchange.path()::endsWith);
    }
}
