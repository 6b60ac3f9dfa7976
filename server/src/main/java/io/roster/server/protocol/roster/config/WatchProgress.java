// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import com.google.common.collect.Sets;
import io.roster.proto.v1.ConfigEvent;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.config.ReturningListeners;
import java.util.List;
import java.util.Set;

/**
 * What the caller of one watch has, and so what is new to it. Confined to the watch's loop, but any thread may call
 * {@link #wasSent}.
 */
final class WatchProgress {

    private final ConfigStore store;
    private final ListeningClients listeningClients;
    private final ReturningListeners returning;
    private final WatchedVersions versions;
    private final long openedAtMs;

    private WatchStart from = WatchStart.NOTHING;

    /** The revision until which the caller has everything when nothing waits to be sent. */
    private long revision;

    /** The caller has been sent everything until this revision; -1 at first. */
    private volatile long sent = -1;

    /** Whether the last event said that more would follow. */
    private boolean hasAnnouncedMore;

    /** Whether the caller gets everything, whatever its revision. */
    private boolean isResync;

    /** Whether the next event must say that the complete state follows. */
    private boolean owesResync;

    /** What the caller keeps although this server has no trace of it. */
    private volatile Set<ConfigKey> unconfirmed = Set.of();

    WatchProgress(
            ConfigStore store,
            ListeningClients listeningClients,
            ReturningListeners returning,
            WatchedVersions versions,
            long openedAtMs) {
        this.store = store;
        this.listeningClients = listeningClients;
        this.returning = returning;
        this.versions = versions;
        this.openedAtMs = openedAtMs;
    }

    /** @param needsEverything whether the caller's revision says too little */
    void start(WatchStart start, boolean needsEverything) {
        from = start;
        isResync = needsEverything;
    }

    /** The highest revision that the caller had seen before this watch. */
    long startRevision() {
        return from.revision();
    }

    /** This server does not lag behind the caller. Returns the configurations whose absence the caller must be sent. */
    List<ConfigKey> begin(ConfigSelection selected, ConfigClient client) {
        long reported = listeningClients.reported();
        revision = reported == 0 ? store.configs().revision() : reported;
        boolean isForeign = from.isForeignTo(store.configs().revision());
        boolean mayMissDeletion =
                from.revision() > 0 && from.revision() < store.configs().forgottenRevision();
        return isForeign || mayMissDeletion || from.wantsResync()
                ? beginResync(selected, client, isForeign)
                : List.of();
    }

    private List<ConfigKey> beginResync(ConfigSelection selected, ConfigClient client, boolean isForeign) {
        isResync = true;
        owesResync = returning.isAbsenceRemoval();
        versions.forgetReports();
        if (from.contents() == WatchStart.Contents.NONE) {
            return List.of();
        }
        List<ConfigKey> absent = selected.names()
                .filter(key -> store.configs().resolve(key, client).entry() == null)
                .toList();
        if (owesResync) {
            return absent;
        }
        if (isForeign || from.contents() == WatchStart.Contents.SOME) {
            unconfirmed = Set.copyOf(absent);
        }
        return List.of();
    }

    /** Whether the caller needs the present version. One that has nothing needs no removals. */
    boolean isNews(ConfigKey key, ResolvedConfig wanted) {
        ConfigEntry entry = wanted.entry();
        return entry != null
                && (isResync
                        || entry.history().get(0).revision() > from.revision()
                        || inherits(key)
                        || WatchedVersions.hasRollout(wanted))
                && (from.revision() > 0 || wanted.version() != null);
    }

    /** Then a lower revision can follow a higher one: when a namespace removes its own configuration, or gets another parent. */
    private boolean inherits(ConfigKey key) {
        return store.configs().lineage().parentOf(key.namespace()) != null;
    }

    boolean hasAlready(ConfigKey key, ResolvedConfig wanted) {
        Long inRollout = versions.sentInRollout(key);
        if (WatchedVersions.hasRollout(wanted)) {
            return inRollout != null && inRollout == wanted.revision();
        }
        ConfigEntry entry = wanted.entry();
        return inRollout == null
                && entry != null
                && !isResync
                && !inherits(key)
                && isOutdated(entry.history().get(0));
    }

    /**
     * Whether the caller has this change from a server that was ahead of this one. On a server that has lost data, new
     * changes have low revisions too, so the time decides.
     */
    private boolean isOutdated(ConfigVersion version) {
        return version.revision() <= from.revision() && version.change().atMs() < openedAtMs;
    }

    boolean wasSent(ConfigKey key, ResolvedConfig wanted) {
        ConfigEntry entry = wanted.entry();
        return entry == null
                ? sent >= 0 && !unconfirmed.contains(key)
                : entry.history().get(0).revision() <= sent && wanted.source() != ResolvedConfig.Source.ROLLOUT;
    }

    /** The watch knows all changes until this revision. */
    void onReported(long until) {
        revision = Math.max(revision, until);
    }

    /** Whether the caller has yet to learn until which revision it has everything. */
    boolean owesRevision() {
        return sent < revision || hasAnnouncedMore;
    }

    void onSent(ConfigKey key, ResolvedConfig wanted) {
        versions.onSent(key, wanted);
        if (unconfirmed.contains(key)) {
            unconfirmed = Set.copyOf(Sets.difference(unconfirmed, Set.of(key)));
        }
    }

    /** @param isLast whether nothing else waits to be sent */
    ConfigEvent stamped(ConfigEvent.Builder event, boolean isLast) {
        event.setResync(owesResync).setUnconfirmed(!unconfirmed.isEmpty());
        owesResync = false;
        return event.setRevision(isLast ? revision : 0).build();
    }

    void onEventSent(boolean isLast) {
        hasAnnouncedMore = !isLast;
        if (isLast) {
            sent = revision;
        }
    }
}
