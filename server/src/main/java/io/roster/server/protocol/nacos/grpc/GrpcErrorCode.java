// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.outcome.RegistryException;

/** The error codes of Nacos's gRPC protocol, and the table from {@link RegistryException.Code} to them. */
final class GrpcErrorCode {

    /**
     * The server does not know the connection. This is the only code that makes a client connect and register again.
     */
    static final int UNREGISTERED = 301;

    static final int NO_HANDLER = 302;
    static final int INVALID_PARAM = 400;

    /** Authentication or authorization has failed. The code makes a client log in again. */
    static final int NO_RIGHT = 403;

    static final int NOT_FOUND = 404;
    static final int CONFLICT = 409;
    static final int SERVER_ERROR = 500;
    static final int NOT_IMPLEMENTED = 501;

    /** The request is malformed, or only servers of a cluster may send it. */
    static final int BAD_GATEWAY = 502;

    static final int OVER_THRESHOLD = 503;
    static final int TOO_MANY_PATTERNS = 50_310;
    static final int TOO_MANY_MATCHES = 50_311;

    private GrpcErrorCode() {}

    static int of(RegistryException refusal) {
        return switch (refusal.code()) {
            case INVALID_ARGUMENT, FAILED_PRECONDITION -> INVALID_PARAM;
            case NOT_FOUND -> NOT_FOUND;
            case ALREADY_EXISTS, ABORTED -> CONFLICT;
            case RESOURCE_EXHAUSTED -> OVER_THRESHOLD;
            case UNAVAILABLE -> UNREGISTERED;
            case UNIMPLEMENTED -> NOT_IMPLEMENTED;
            case INTERNAL -> SERVER_ERROR;
            case UNAUTHENTICATED, PERMISSION_DENIED -> NO_RIGHT;
        };
    }
}
