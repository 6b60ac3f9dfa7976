// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.outcome;

import java.util.stream.Stream;

/**
 * A lasting failure of this server that an operator must look at. Status, metrics and alerts all show these.
 *
 * @param reason for people
 */
public record Problem(Kind kind, String reason) {

    /** What fails. */
    public enum Kind {
        /** The last snapshot of the Raft log has failed, so the log grows. */
        RAFT_SNAPSHOT,
        /** The ephemeral instances are not saved, so a restart would begin without them or with old ones. */
        REGISTRY_SNAPSHOT,
        /** Audit events cannot be written, or were lost lately. */
        AUDIT_LOG,
        /** A configuration cannot be decrypted, so clients with the secrets grant cannot read it. */
        SECRETS,
        /** A changed users file, key file or TLS file was rejected, so its earlier content stays in force. */
        FILE_RELOAD,
        /** The LDAP directory is unavailable, or the keys of an issuer cannot be loaded. */
        IDENTITY_PROVIDER,
        /** The server has stopped applying the Raft log, so its clients may get old durable data. */
        LOG_NOT_APPLIED,
        /** The wall clock has jumped lately, so timestamps may be wrong. */
        CLOCK,
        /** The server's list differs from the members, the majority's list was rejected, or the server was removed. */
        MEMBER_LIST;

        /** The problem with this reason; none if the reason is empty. */
        public Stream<Problem> because(String reason) {
            return reason.isEmpty() ? Stream.empty() : Stream.of(new Problem(this, reason));
        }
    }
}
