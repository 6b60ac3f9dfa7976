// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

/**
 * An entry of the audit log.
 *
 * @param caller the name of the user, token or certificate
 * @param from the address of the caller
 * @param action the name of the call
 * @param on what the call was about
 * @param detail the affected parts of it, such as instances; may be empty
 * @param outcome OK, or why it was rejected
 */
public record AuditEvent(
        Position position,
        AuditKind kind,
        String caller,
        String from,
        String action,
        String on,
        String detail,
        String outcome) {

    /** The caller of what the server does by itself. */
    public static final String SERVER = "the server";

    /**
     * Orders the events of all servers.
     *
     * @param atMs wall clock, milliseconds since 1970
     * @param id counts up from a random number in each run of a server
     */
    public record Position(long atMs, long id) implements Comparable<Position> {
        @Override
        public int compareTo(Position other) {
            return atMs == other.atMs ? Long.compare(id, other.id) : Long.compare(atMs, other.atMs);
        }
    }

    public long atMs() {
        return position.atMs();
    }

    /** Its size in a file. */
    public int lineBytes() {
        return AuditLines.length(this);
    }

    /** The estimated memory. */
    int bytes() {
        return 256
                + caller.length()
                + from.length()
                + action.length()
                + on.length()
                + detail.length()
                + outcome.length();
    }
}
