// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import java.util.Set;

/** A share of the disk. Each has its own queue and files, so a flood in one displaces nothing in another. */
public enum AuditBudget {
    CHANGES("changes", 16, AuditKind.CHANGE),
    /** The events in which the long list of a change continues. */
    CHANGE_DETAILS("changes-details", 8, AuditKind.CHANGE),
    ACCESS("access", 8, AuditKind.ACCESS),
    /** Any reader can repeat an export without limit. */
    EXPORTS("access-exports", 4, AuditKind.ACCESS),
    /** Requests without an effect: denied, rejected or failed. */
    DENIED("denied", 4, AuditKind.DENIED);

    private final String fileName;
    private final int maxFiles;
    private final AuditKind kind;

    AuditBudget(String fileName, int maxFiles, AuditKind kind) {
        this.fileName = fileName;
        this.maxFiles = maxFiles;
        this.kind = kind;
    }

    /** The main budget of a kind. */
    public static AuditBudget of(AuditKind kind) {
        return switch (kind) {
            case CHANGE -> CHANGES;
            case ACCESS -> ACCESS;
            case DENIED -> DENIED;
        };
    }

    /** The budget for the further events of a long list. */
    public AuditBudget forDetails() {
        return this == CHANGES ? CHANGE_DETAILS : this;
    }

    /** The kind of its events. A failed request keeps its kind among the denials. */
    public AuditKind kind() {
        return kind;
    }

    boolean mayHold(Set<AuditKind> kinds) {
        return this == DENIED || kinds.contains(kind);
    }

    String fileName() {
        return fileName;
    }

    int maxFiles() {
        return maxFiles;
    }
}
