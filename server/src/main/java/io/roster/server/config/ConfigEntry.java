// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.collect.Iterables;
import io.roster.server.client.ClientHosts;
import io.roster.server.core.model.Digest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A configuration with its history. Immutable: each change creates another entry.
 *
 * @param created the revision of its first version; identifies it for Nacos clients
 * @param current what clients get; null if the configuration was removed
 * @param grays versions for some clients, the highest priority first
 * @param history all versions that are still known, the newest first
 */
public record ConfigEntry(
        ConfigKey key,
        long created,
        @Nullable ConfigVersion current,
        List<GrayVersion> grays,
        List<ConfigVersion> history) {

    /** A digest of what clients get, which all servers of a cluster compare; 0 if they get nothing. */
    long digest() {
        long digest = current == null ? 0 : digest("", current);
        for (GrayVersion gray : grays) {
            digest += digest(gray.name(), gray.version());
        }
        return digest;
    }

    private long digest(String gray, ConfigVersion version) {
        return Digest.mix(Objects.hash(
                key.namespace(),
                key.group(),
                key.dataId(),
                gray,
                version.revision(),
                version.digest().sha256Text()));
    }

    /** The version for a client that reports no address, or null. */
    public @Nullable ConfigVersion versionFor(String address, Map<String, String> labels) {
        return versionFor(ClientHosts.of(address), labels);
    }

    /** The version for a client, or null. */
    public @Nullable ConfigVersion versionFor(ClientHosts hosts, Map<String, String> labels) {
        for (GrayVersion gray : grays) {
            if (gray.rule().matches(key, hosts, labels)) {
                return gray.version();
            }
        }
        return current;
    }

    /** The gray version with this name, or null. */
    public @Nullable GrayVersion gray(String name) {
        return Iterables.find(grays, gray -> gray.name().equals(name), null);
    }

    /** The version with this revision, or null. */
    public @Nullable ConfigVersion version(long revision) {
        return Iterables.find(history, version -> version.revision() == revision, null);
    }
}
