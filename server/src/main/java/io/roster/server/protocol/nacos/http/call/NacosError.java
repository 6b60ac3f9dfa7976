// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.call;

import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.http.HttpError;

/** An error with a code of the Nacos APIs. */
public final class NacosError extends HttpError {

    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    private NacosError(int status, ErrorCode code, String message, long retryAfterMs) {
        super(status, Kind.OTHER, message, retryAfterMs);
        this.code = code;
    }

    public static NacosError of(int status, ErrorCode code, String message) {
        return new NacosError(status, code, message, 0);
    }

    /** An error of the request, with status 400. */
    public static NacosError badRequest(ErrorCode code, String message) {
        return new NacosError(400, code, message, 0);
    }

    public static NacosError notFound(String message) {
        return of(404, ErrorCode.RESOURCE_NOT_FOUND, message);
    }

    /** The one table from refusals of the registry to errors of these APIs. */
    public static NacosError of(RegistryException refusal) {
        String text = refusal.text();
        return switch (refusal.code()) {
            case INVALID_ARGUMENT -> badRequest(codeOf(refusal.field()), text);
            case NOT_FOUND -> notFound(text);
            case FAILED_PRECONDITION -> badRequest(ErrorCode.RESOURCE_CONFLICT, text);
            case ALREADY_EXISTS, ABORTED -> of(409, ErrorCode.RESOURCE_CONFLICT, text);
            case RESOURCE_EXHAUSTED, UNAVAILABLE -> new NacosError(503, ErrorCode.SERVER, text, refusal.retryAfterMs());
            case UNIMPLEMENTED -> badRequest(ErrorCode.INSTANCE, text);
            case INTERNAL -> of(500, ErrorCode.SERVER, text);
            case UNAUTHENTICATED, PERMISSION_DENIED -> of(403, ErrorCode.ACCESS_DENIED, text);
        };
    }

    private static ErrorCode codeOf(String field) {
        if (field.startsWith("metadata")) {
            return ErrorCode.METADATA;
        }
        return switch (field) {
            case "weight" -> ErrorCode.WEIGHT;
            case "data_id" -> ErrorCode.DATA_ID_INVALID;
            default -> ErrorCode.PARAMETER_INVALID;
        };
    }

    ErrorCode code() {
        return code;
    }
}
