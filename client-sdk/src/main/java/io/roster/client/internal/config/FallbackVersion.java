// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.proto.v1.Configuration;
import org.jspecify.annotations.Nullable;

/** The version of a watched configuration that a read returns while no server responds. Loop only. */
final class FallbackVersion {
    /** The last version of the watch that no listener has rejected. */
    private @Nullable Configuration watched;

    private @Nullable Configuration applied;

    /** The result of a read that is ahead of the watch. */
    private @Nullable Configuration read;

    /** Whether a server has denied access, and the watch has received no version since. */
    private boolean isDenied;

    /**
     * The version, or null if there is none.
     *
     * @param watchRevision the watch has all changes until this revision, including rollbacks to lower ones
     */
    @Nullable
    Configuration get(long watchRevision) {
        if (isDenied) {
            return null;
        }
        return read != null && read.getRevision() > watchRevision ? read : watched;
    }

    void onWatched(Configuration version) {
        // The client may have lost the permission for earlier versions, or for their secrets.
        if (isDenied || ConfigMessages.isSealed(version)) {
            applied = null;
            read = null;
        }
        if (version.getRemoved()) {
            applied = null;
        }
        isDenied = false;
        watched = version;
    }

    void onOutcome(Configuration version, Outcome outcome) {
        if (!outcome.isRejected()) {
            applied = version;
        } else if (applied != null && applied.equals(version)) {
            applied = null;
        }
        watched = applied;
    }

    void onRead(Configuration version) {
        if (version.getRemoved() || read == null || version.getRevision() >= read.getRevision()) {
            read = version;
        }
    }

    /** The server's data may have been restored, so earlier revisions cannot be compared with later ones. */
    void onResync() {
        read = null;
    }

    void onDenied() {
        isDenied = true;
    }
}
