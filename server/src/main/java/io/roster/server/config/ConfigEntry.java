// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.collect.Iterables;
import io.roster.server.core.model.Digest;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A configuration with its history. Immutable: each change creates another entry.
 *
 * @param created the revision of its first version; identifies it for Nacos clients
 * @param current what clients get; null if the configuration was removed
 * @param grays versions for some clients, the highest priority first
 * @param history all versions that are still known, the newest first
 * @param rollout the running or last rollout, unless that has the form of {@link ReleasedRollouts}
 * @param isMigrated whether that form has lost its meaning for this entry; true if it has a {@code rollout}
 * @param ownership null unless it is managed from files
 */
public record ConfigEntry(
        ConfigKey key,
        long created,
        @Nullable ConfigVersion current,
        List<GrayVersion> grays,
        List<ConfigVersion> history,
        @Nullable Rollout rollout,
        boolean isMigrated,
        @Nullable Ownership ownership) {

    /** An entry that is about to get its first version. */
    static ConfigEntry empty(ConfigKey key, long created, boolean isMigrated) {
        return new ConfigEntry(key, created, null, List.of(), List.of(), null, isMigrated, null);
    }

    /** The revision of the stable version; 0 if there is none. */
    public long currentRevision() {
        return current == null ? 0 : current.revision();
    }

    /** The removal of the stable version; null if there is a stable version, or the history has none. */
    public @Nullable ConfigVersion deletion() {
        return current != null
                ? null
                : Iterables.find(history, version -> version.gray().isEmpty() && version.isRemoval(), null);
    }

    /** Whether no client gets any version of it, so that only its history is left. */
    boolean isGone() {
        return current == null && grays.isEmpty() && runningRollout() == null;
    }

    /** The revision of the version that {@link #deletion} has removed; 0 if the history lacks it. */
    public long deletedRevision() {
        ConfigVersion last = current != null
                ? null
                : Iterables.find(history, version -> version.gray().isEmpty() && !version.isRemoval(), null);
        return last == null ? 0 : last.revision();
    }

    /** The running rollout, or null. An {@linkplain #unconvertedRollout unconverted} one is among the gray versions. */
    public @Nullable Rollout runningRollout() {
        return rollout != null && rollout.isRunning() ? rollout : null;
    }

    /** The running or last rollout in either form, or null. */
    public @Nullable Rollout lastRollout() {
        return isMigrated ? rollout : ReleasedRollouts.of(this);
    }

    /** Whether a rollout is running in either form. */
    public boolean isRollingOut() {
        return runningRollout() != null || unconvertedRollout() != null;
    }

    /** The gray version of a running rollout that waits for {@link ConfigCommand.MigrateRollout}, or null. */
    public @Nullable GrayVersion unconvertedRollout() {
        return ReleasedRollouts.running(this);
    }

    /** Whether each client gets the same version as from an earlier entry. */
    boolean servesSameAs(ConfigEntry before) {
        if (history.get(0).revision() != before.history.get(0).revision()) {
            return false;
        }
        Rollout running = runningRollout();
        Rollout former = before.runningRollout();
        return running == null
                || (former != null
                        && running.progress()
                                .chosen()
                                .includesSameAs(former.progress().chosen()));
    }

    /** The gray versions and the running rollout, which the APIs list as one of them. Decides nothing. */
    public List<GrayVersion> shownGrays() {
        Rollout running = runningRollout();
        return running == null
                ? grays
                : Stream.concat(grays.stream(), Stream.of(shown(running))).toList();
    }

    private static GrayVersion shown(Rollout running) {
        // The priority puts other gray versions first.
        GrayRule rule = new GrayRule(
                GrayRule.Kind.PERCENT, Integer.toString(running.step().percent()), -1);
        return new GrayVersion(running.version().gray(), rule, running.version());
    }

    /** The one of {@link #shownGrays} with this name, or null. */
    public @Nullable GrayVersion shownGray(String name) {
        return Iterables.find(shownGrays(), gray -> gray.name().equals(name), null);
    }

    /** The versions that a client may get. */
    public List<ConfigVersion> inForce() {
        return Stream.concat(Stream.ofNullable(current), shownGrays().stream().map(GrayVersion::version))
                .toList();
    }

    /** Whether a client may get the version with this revision. */
    public boolean isInForce(long revision) {
        Rollout running = runningRollout();
        return currentRevision() == revision
                || (running != null && running.revision() == revision)
                || grays.stream().anyMatch(gray -> gray.version().revision() == revision);
    }

    ConfigEntry withVersions(@Nullable ConfigVersion stable, List<GrayVersion> others, List<ConfigVersion> all) {
        return new ConfigEntry(key, created, stable, others, all, rollout, isMigrated, ownership);
    }

    ConfigEntry withHistory(List<ConfigVersion> kept) {
        return withVersions(current, grays, kept);
    }

    ConfigEntry withRollout(@Nullable Rollout next) {
        return new ConfigEntry(key, created, current, grays, history, next, true, ownership);
    }

    ConfigEntry withOwnership(@Nullable Ownership next) {
        return new ConfigEntry(key, created, current, grays, history, rollout, isMigrated, next);
    }

    /** A digest of what clients get, which all servers of a cluster compare; 0 if they get nothing. */
    long digest() {
        long digest = current == null ? 0 : digest("", current);
        for (GrayVersion gray : grays) {
            digest += digest(gray.name(), gray.version());
        }
        Rollout running = runningRollout();
        if (running != null) {
            digest += digest("#" + running.serial(), running.version());
            for (Place place : running.progress().places()) {
                ListenerIdentity client = place.client();
                digest += Digest.mix(Objects.hash(
                        running.revision(),
                        client.namespace(),
                        client.user(),
                        client.app(),
                        client.address(),
                        client.process()));
            }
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

    /** The gray version with this name, or null. */
    public @Nullable GrayVersion gray(String name) {
        return Iterables.find(grays, gray -> gray.name().equals(name), null);
    }

    /** The version with this revision, or null. */
    public @Nullable ConfigVersion version(long revision) {
        return Iterables.find(history, version -> version.revision() == revision, null);
    }
}
