// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import org.jspecify.annotations.Nullable;

/**
 * The version that a client gets, and why.
 *
 * @param entry holds the version, perhaps in an ancestor namespace; without a version, the nearest entry if any
 * @param version null if the client gets none
 */
public record ResolvedConfig(
        @Nullable ConfigEntry entry, @Nullable ConfigVersion version, Source source) {

    public static final ResolvedConfig NONE = new ResolvedConfig(null, null, Source.NONE);

    /** The revision of the version; 0 if there is none. */
    public long revision() {
        return version == null ? 0 : version.revision();
    }

    /** The MD5 of the content; empty if there is none. */
    public String md5() {
        return version == null ? "" : version.digest().md5Text();
    }

    /** The name of the gray version or rollout; empty for the stable version. */
    public String gray() {
        return version == null ? "" : version.gray();
    }

    /** Where the version comes from. Gray versions and rollouts may be inherited too. */
    public enum Source {
        NONE,
        OWN,
        INHERITED,
        GRAY,
        ROLLOUT
    }
}
