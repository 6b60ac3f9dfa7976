// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import org.jspecify.annotations.Nullable;

/** A failed operation. The message names the operation, the service and what was expected. */
public final class RosterException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why an operation has failed. The server returns the first nine; the client adds the others. */
    public enum Code {
        /** A value is wrong in itself; repeating the operation is pointless. See {@link RosterException#field}. */
        INVALID_ARGUMENT,
        /** The subject of the operation does not exist. */
        NOT_FOUND,
        /** The request is valid, but the server's state does not allow it now. */
        FAILED_PRECONDITION,
        /** Somebody else has changed the subject since the program has read it. */
        ABORTED,
        /** A limit of the server or of the client is reached; the message names it. */
        RESOURCE_EXHAUSTED,
        /** The server does not support the operation. */
        UNIMPLEMENTED,
        /** A defect of the server or of the client. */
        INTERNAL,
        /** The server does not accept the client's credentials. */
        UNAUTHENTICATED,
        /** The client lacks a permission. */
        PERMISSION_DENIED,
        /**
         * No answer in time. The message has the state of the connection and its last error, for example that the certificate of
         * the server is not trusted. {@link ServiceRegistry} describes what the client does with the operation afterwards.
         */
        TIMEOUT,
        /** The client was closed before there was an answer. */
        CLOSED,
        /** The waiting thread was interrupted; its interrupt flag is set again. The client takes the operation back. */
        INTERRUPTED
    }

    private final Code code;
    private final @Nullable String field;

    /** An exception without a field and a cause. Programs need the constructors only in their own tests. */
    public RosterException(Code code, String message) {
        this(code, message, null, null);
    }

    /**
     * @param field see {@link #field()}
     */
    public RosterException(Code code, String message, @Nullable String field, @Nullable Throwable cause) {
        super(code + ": " + message, cause);
        this.code = code;
        this.field = field;
    }

    public Code code() {
        return code;
    }

    /** The path of the invalid field in the request, such as "register.instances[1].port"; null if no field is invalid. */
    public @Nullable String field() {
        return field;
    }

    /** The same failure with the stack of the thread that has called the client. */
    RosterException withCallerStack() {
        return new RosterException(this);
    }

    private RosterException(RosterException cause) {
        super(cause.getMessage(), cause);
        this.code = cause.code;
        this.field = cause.field;
    }
}
