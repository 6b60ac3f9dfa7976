// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import org.jspecify.annotations.Nullable;

/**
 * Marks a configuration as managed from files. Other changes keep it, so the next apply can detect them.
 *
 * @param sha256 the digest of the content that was last applied, in hexadecimal; empty while the owner's first content
 *     is being rolled out
 * @param rollout the revision of the owner's running rollout; 0 if there is none
 */
public record Ownership(String owner, String sha256, long rollout) {

    public Ownership(String owner, String sha256) {
        this(owner, sha256, 0);
    }

    /** The promotion of the owner's rollout counts as an apply. After any other end, the last apply counts again. */
    @Nullable
    Ownership after(ConfigVersion ended, Rollout.Outcome.Kind outcome) {
        if (rollout != ended.revision()) {
            return this;
        }
        if (outcome == Rollout.Outcome.Kind.PROMOTED) {
            return new Ownership(owner, ended.digest().sha256Text());
        }
        return sha256.isEmpty() ? null : new Ownership(owner, sha256);
    }
}
