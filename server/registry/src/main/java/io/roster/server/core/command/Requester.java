// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

/**
 * Who asks for a durable change. It decides which limits apply.
 *
 * @param account the name that budgets charge; empty without authentication
 */
public record Requester(Kind kind, String account) {

    public static final Requester SERVER = new Requester(Kind.SERVER, "");

    /** What a requester may do. */
    public enum Kind {
        /** Lacks the role {@code operate} for what it changes. */
        WRITER,
        /** Operates what it changes, but not the whole server. */
        NAMESPACE_OPERATOR,
        /** Operates the whole server. */
        SERVER_OPERATOR,
        /** A migration, the server itself, or any caller of a server without authentication. */
        SERVER
    }

    /** Whether it can use only its namespace's share of a limit. */
    public boolean hasShare() {
        return kind == Kind.WRITER || kind == Kind.NAMESPACE_OPERATOR;
    }
}
