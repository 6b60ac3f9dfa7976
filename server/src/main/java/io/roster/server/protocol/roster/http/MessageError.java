// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.http;

import io.grpc.Metadata;
import io.grpc.Status;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.grpc.RetryPushback;
import io.roster.server.transport.http.HttpError;
import java.util.Locale;
import java.util.Objects;

/** The error of a call, with the code of the Connect protocol. */
final class MessageError extends HttpError {

    private static final long serialVersionUID = 1L;

    private final String code;

    MessageError(int status, String code, String message) {
        this(status, code, message, 0);
    }

    private MessageError(int status, String code, CharSequence message, long retryAfterMs) {
        super(status, Kind.OTHER, message, retryAfterMs);
        this.code = code;
    }

    /** The error of a call that ended with a gRPC status. */
    static MessageError of(Status status, Metadata trailers) {
        CharSequence text = status.getCause() instanceof RegistryException refusal
                ? refusal.sentence()
                : Objects.toString(status.getDescription(), "");
        return of(status.getCode(), text, RetryPushback.read(trailers));
    }

    static MessageError of(Status.Code code, CharSequence text, long retryAfterMs) {
        return new MessageError(httpStatus(code), code(code), text, retryAfterMs);
    }

    String code() {
        return code;
    }

    private static String code(Status.Code code) {
        return code == Status.Code.CANCELLED ? "canceled" : code.name().toLowerCase(Locale.ROOT);
    }

    /** The table of the Connect protocol. */
    private static int httpStatus(Status.Code code) {
        return switch (code) {
            case OK -> 200;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, ABORTED -> 409;
            case RESOURCE_EXHAUSTED -> 429;
            case CANCELLED -> 499;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
        };
    }
}
