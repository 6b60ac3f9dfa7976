// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an operation of the client fails. Use {@link #code()} to handle it, because the wording of messages can
 * change.
 */
public final class RosterException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The kind of failure. TIMEOUT, CLOSED and INTERRUPTED arise in the client; the others are gRPC status codes. */
    public enum Code {
        /** An argument is invalid, so a retry fails too. {@link RosterException#field()} may name it. */
        INVALID_ARGUMENT,
        /** The service, instance or other resource that the operation needs does not exist. */
        NOT_FOUND,
        /** The request is valid, but the server's state does not allow it now. */
        FAILED_PRECONDITION,
        /**
         * A concurrent change has come first, for example a publish after the expected revision. Read again and retry.
         */
        ABORTED,
        /** A limit of the server or of the client is reached; the message names it. */
        RESOURCE_EXHAUSTED,
        /** The server does not support the operation. */
        UNIMPLEMENTED,
        /** An unexpected error, such as a bug in the server or the client. */
        INTERNAL,
        /** The server does not accept the client's credentials. */
        UNAUTHENTICATED,
        /** The client lacks the permission for this operation. */
        PERMISSION_DENIED,
        /**
         * No response arrived within the client's timeout; a change may still take effect. The message has the state of
         * the connection and its last error, for example that the certificate of the server is not trusted.
         * {@link ServiceRegistry} describes what the client does with the operation afterwards.
         */
        TIMEOUT,
        /** The client was closed before the operation completed. */
        CLOSED,
        /**
         * The waiting thread was interrupted; its interrupt flag is set again. The client undoes a subscription or an
         * ephemeral registration; other changes may still take effect.
         */
        INTERRUPTED
    }

    private final Code code;
    private final @Nullable String field;

    /** Creates an exception without a field or a cause. Applications need this only in their tests. */
    public RosterException(Code code, String message) {
        this(code, message, null, null);
    }

    /**
     * Creates an exception whose message is the code followed by {@code message}.
     *
     * @param field the path of the invalid field, or null
     * @param cause the underlying failure, or null
     */
    public RosterException(Code code, String message, @Nullable String field, @Nullable Throwable cause) {
        super(code + ": " + message, cause);
        this.code = code;
        this.field = field;
    }

    /** Returns the kind of failure. */
    public Code code() {
        return code;
    }

    /**
     * Returns the path of the invalid field, such as {@code register.instances[1].port}, or null if the failure names
     * none.
     */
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
