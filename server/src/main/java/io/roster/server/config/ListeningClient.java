// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.client.ClientHosts;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client that listens to a configuration, and what it has of it.
 *
 * @param md5 the digest of the content that it has; empty if it has none, or if it is not known
 * @param gray the gray version that it should have; empty for the one of all clients
 * @param isCurrent whether it has received the version that it should have
 * @param isAbsent whether it is between two long polls, or two watches
 * @param isWithoutSecrets whether sealed values are not decrypted for it
 */
public record ListeningClient(
        ConfigClient client,
        int port,
        ListenerSession session,
        Delivery delivery,
        String md5,
        String gray,
        boolean isCurrent,
        boolean isAbsent,
        boolean isWithoutSecrets) {

    /**
     * A client that has sent the MD5 of its content.
     *
     * @param md5 empty if the client has none
     */
    public static ListeningClient of(
            ConfigClient client,
            int port,
            ListenerSession session,
            ResolvedConfig wanted,
            String md5,
            boolean isAbsent) {
        boolean isCurrent = wanted.md5().equals(md5);
        Delivery delivery = Delivery.unreported(isCurrent ? wanted.revision() : revision(wanted.entry(), md5));
        return new ListeningClient(client, port, session, delivery, md5, wanted.gray(), isCurrent, isAbsent, false);
    }

    /** The newest revision with this content; 0 if none is known. */
    static long revision(@Nullable ConfigEntry entry, String md5) {
        if (entry == null) {
            return 0;
        }
        for (ConfigVersion version : entry.history()) {
            if (!version.isRemoval() && version.digest().md5Text().equals(md5)) {
                return version.revision();
            }
        }
        return 0;
    }

    /** A test that fails for the absent clients that have polled again, perhaps at another server. */
    public static Predicate<ListeningClient> notReplacedIn(Stream<ListeningClient> all) {
        Set<ConfigClient> present = all.filter(each -> !each.isAbsent())
                .map(ListeningClient::client)
                .collect(Collectors.toSet());
        return each -> !each.isAbsent() || !present.contains(each.client());
    }

    public ListeningClient absent() {
        return new ListeningClient(client, port, session, delivery, md5, gray, isCurrent, true, isWithoutSecrets);
    }

    public ListeningClient withSecrets(boolean areDecrypted) {
        return new ListeningClient(client, port, session, delivery, md5, gray, isCurrent, isAbsent, !areDecrypted);
    }

    /** This client as if it had received a version and rejected it. */
    public ListeningClient rejecting(long revision, String reason) {
        Delivery report = Delivery.reported(revision, reason);
        return new ListeningClient(client, port, session, report, md5, gray, true, isAbsent, isWithoutSecrets);
    }

    public ClientHosts hosts() {
        return client.hosts();
    }

    public String app() {
        return client.app();
    }
}
