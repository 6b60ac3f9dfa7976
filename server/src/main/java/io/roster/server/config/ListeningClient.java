// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.client.ClientHosts;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client that listens to a configuration, and what it has of it.
 *
 * @param process the ID that its process reports, or empty
 * @param app the application; empty if the client has not sent it
 * @param revision the version that it has; 0 if it has none, or an unknown one
 * @param md5 the digest of the content that it has; empty if it has none, or if it is not known
 * @param gray the gray version that it should have; empty for the one of all clients
 * @param isCurrent whether it has the version that it should have
 */
public record ListeningClient(
        ClientHosts hosts,
        int port,
        String process,
        String app,
        Map<String, String> labels,
        long revision,
        String md5,
        String gray,
        boolean isCurrent) {

    /**
     * A client that has sent the MD5 of its content.
     *
     * @param entry the configuration; null if there is none
     * @param wanted the version that the client should have; null if there is none for it
     * @param md5 empty if the client has none
     */
    public static ListeningClient of(
            ClientHosts hosts,
            int port,
            String app,
            Map<String, String> labels,
            @Nullable ConfigEntry entry,
            @Nullable ConfigVersion wanted,
            String md5) {
        String wantedMd5 = wanted == null ? "" : wanted.digest().md5Text();
        return new ListeningClient(
                hosts,
                port,
                "",
                app,
                labels,
                wanted != null && wantedMd5.equals(md5)
                        ? wanted.revision()
                        : entry == null || md5.isEmpty() ? 0 : revision(entry, md5),
                md5,
                wanted == null ? "" : wanted.gray(),
                wantedMd5.equals(md5));
    }

    private static long revision(ConfigEntry entry, String md5) {
        for (ConfigVersion version : entry.history()) {
            if (!version.isRemoval() && version.digest().md5Text().equals(md5)) {
                return version.revision();
            }
        }
        return 0;
    }
}
