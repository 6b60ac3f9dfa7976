// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

/** The kinds of events. Each has its own queue and files, so a flood of one kind displaces no other. */
public enum AuditKind {
    CHANGE("changes", 16),
    /** Logins, logouts, exports, backups and decryptions. */
    ACCESS("access", 8),
    /** The caller lacked the permission or had no valid credentials. */
    DENIED("denied", 4);

    private final String fileName;
    private final int maxFiles;

    AuditKind(String fileName, int maxFiles) {
        this.fileName = fileName;
        this.maxFiles = maxFiles;
    }

    String fileName() {
        return fileName;
    }

    int maxFiles() {
        return maxFiles;
    }
}
