// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.source;

import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.GrayRule;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The configurations of a {@link SourceReader}, with its rules for threads and errors. */
public interface ConfigReader {
    /**
     * One version of a configuration.
     *
     * @param rule null for the version of all other clients
     */
    record Version(
            String content,
            ConfigAttributes attributes,
            @Nullable GrayRule rule,
            ConfigChange change) {
        public byte[] bytes() {
            return content.getBytes(StandardCharsets.UTF_8);
        }
    }

    /**
     * What the source's own history says about a content.
     *
     * @param hadContent whether one of the last 100 versions had it
     * @param deletedAtMs by the source's clock, if the newest entry is a deletion; otherwise null
     */
    record Trace(boolean hadContent, @Nullable Long deletedAtMs) {}

    /** The configurations that exist now. */
    Set<ConfigKey> keys(String namespace) throws IOException;

    /**
     * The versions in force by the names of the gray versions; the empty name has that of all other clients. The listener
     * learns of later changes.
     */
    Map<String, Version> read(ConfigKey key) throws IOException;

    /** Whether {@link #read} would return a gray version with this name and rule. */
    boolean knows(String gray, GrayRule rule);

    /** The names of the gray versions that are known to exist, but that {@link #read} leaves out. Call it after that. */
    default Set<String> unreadableGrays(ConfigKey key) throws IOException {
        return Set.of();
    }

    /** Looks for a content in the history. Null if the source keeps no history of this gray version. */
    @Nullable
    Trace trace(ConfigKey key, String gray, String content) throws IOException;

    /** How many versions the history has. */
    int countVersions(ConfigKey key) throws IOException;

    /** At most 100 versions for all clients, the newest first. It ends before their contents exceed a length. */
    List<Version> history(ConfigKey key, int maxLength) throws IOException;
}
