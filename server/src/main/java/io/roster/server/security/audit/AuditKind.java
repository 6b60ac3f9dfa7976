// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

/** The kinds of events, as searches and files show them. */
public enum AuditKind {
    /** Also one that has failed. */
    CHANGE,
    /** Logins, logouts, exports, backups and decryptions. */
    ACCESS,
    /** The caller lacked the permission or had no valid credentials. */
    DENIED
}
