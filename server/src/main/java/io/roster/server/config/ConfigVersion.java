// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import org.jspecify.annotations.Nullable;

/**
 * A configuration as it was published once. Immutable.
 *
 * @param revision grows with each change of any configuration
 * @param gray the name of the gray version; empty for the one that all other clients get
 * @param content null if the configuration was removed
 */
public record ConfigVersion(
        long revision, String gray, @Nullable ContentDigest content, ConfigAttributes attributes, ConfigChange change) {

    /** This version with other attributes. */
    ConfigVersion with(ConfigAttributes others) {
        return new ConfigVersion(revision, gray, content, others, change);
    }

    /** Whether the configuration was removed. */
    public boolean isRemoval() {
        return content == null;
    }

    /** The content. */
    public ContentDigest digest() {
        if (content == null) {
            throw new IllegalStateException("revision " + revision + " has removed the configuration");
        }
        return content;
    }
}
