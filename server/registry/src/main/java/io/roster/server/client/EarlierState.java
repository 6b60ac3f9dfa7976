// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

/** What a starting server knows of the registry as it was before. */
public enum EarlierState {
    /** The data directory is empty. This counts as a first start until a client of an earlier run returns. */
    NONE,
    /** The registry was restored from its snapshot or from other members: none of its registrations is missing. */
    RESTORED,
    /**
     * The registry was restored, but the earlier process ended before it had saved its last changes: a few instances may
     * be missing until their clients register them again.
     */
    OUTDATED,
    /** There is no snapshot that can be used: instances are missing until their clients register them again. */
    UNKNOWN;

    /** Whether the registry was restored, even if without its last changes. */
    public boolean isRestored() {
        return this == RESTORED || this == OUTDATED;
    }
}
