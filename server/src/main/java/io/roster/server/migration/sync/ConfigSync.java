// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.roster.proto.cluster.v1.PendingChange;
import io.roster.proto.v1.StartMoveRequest.Conflicts;
import io.roster.server.cluster.member.Members;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.GrayRule;
import io.roster.server.config.GrayVersion;
import io.roster.server.config.Steps;
import io.roster.server.core.model.Limits;
import io.roster.server.core.state.Registry;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.journal.ChangeSubjects;
import io.roster.server.migration.local.LocalConfigs;
import io.roster.server.migration.local.SealedValueChecker;
import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.migration.source.ConfigReader;
import io.roster.server.migration.source.ConfigReader.Version;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceWriter;
import io.roster.server.text.CommonText;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Synchronizes one configuration with its gray versions. */
public final class ConfigSync extends SyncItem {

    /** The history of a configuration is copied as one entry of the log. */
    private static final int MAX_HISTORY_LENGTH = 1 << 20;

    private final ConfigKey key;
    private final Registry registry;
    private final LocalConfigs localConfigs;
    private final Members members;

    /** The gray versions that either side had at the last comparison. */
    private Set<String> known = Set.of();

    /** The last versions that both sides had, by gray name. */
    private final Map<String, Published> published = new HashMap<>(2);

    /** The digests of the source's versions at the first comparison, by gray name; null before it. */
    private @Nullable Map<String, Long> theirsAtFirst;

    private volatile long publishedAtMs;

    /** @param atMs by the source's clock */
    private record Published(long digest, long atMs) {}

    ConfigSync(
            Synchronizer synchronizer,
            ConfigKey key,
            Registry registry,
            LocalConfigs localConfigs,
            Members members,
            ChangeJournal journal) {
        super(synchronizer, journal, synchronizer.otherThreads());
        this.key = key;
        this.registry = registry;
        this.localConfigs = localConfigs;
        this.members = members;
    }

    @Override
    String namespace() {
        return key.namespace();
    }

    @Override
    Sentence subject() {
        return CommonText.CONFIGURATION.of(key);
    }

    @Override
    long periodMs() {
        return synchronizer.refreshMs();
    }

    /** When the source got the content that both sides had at the last comparison; 0 if they had none in common. */
    long publishedAtMs() {
        return publishedAtMs;
    }

    @Override
    List<Sentence> sync(Source source) throws IOException {
        ConfigReader configs = source.reader().configs();
        if (configs == null || !synchronizer.owns(key) || !synchronizer.mayWrite()) {
            known.forEach(gray -> synchronizer.agreed().set(id(gray), SyncedDigests.ABSENT));
            synchronizer.drop(key, this);
            return List.of();
        }
        check(registry.limits(), key);
        synchronizer.checkMayMerge();
        ChangeJournal.View view = journal.view(ChangeSubjects.of(key));
        if (synchronizer.isOwn(subject())) {
            view.changes().values().forEach(this::settle);
            return List.of();
        }
        boolean isRoster = source.reader().site() != null;
        ConfigEntry entry = view.data().config();
        Map<String, Version> ours = localConfigs.versions(entry);
        Map<String, Version> theirs = configs.read(key);
        if (theirsAtFirst == null) {
            theirsAtFirst = Map.copyOf(Maps.transformValues(theirs, ConfigSync::digest));
        }
        Set<String> present = Sets.union(ours.keySet(), theirs.keySet());
        Set<String> all = new TreeSet<>(Sets.union(present, known));
        all.addAll(view.changes().keySet());
        known = Set.copyOf(present);
        // Deleting a configuration there would also delete the gray versions that this side has lost or never had.
        boolean hasUnknownVersion = !Sets.union(ours.keySet(), view.changes().keySet())
                .containsAll(Sets.filter(theirs.keySet(), gray -> !Steps.isRolloutName(gray)));
        List<Sentence> differences = new ArrayList<>();
        Set<String> unreadable = theirs.isEmpty() ? Set.of() : configs.unreadableGrays(key);
        Sets.difference(unreadable, ours.keySet())
                .forEach(gray -> differences.add(MigrationText.GRAY_NOT_COPIED.of(gray)));
        for (String gray : all) {
            Version here = ours.get(gray);
            Version there = theirs.get(gray);
            if (Steps.isRolloutName(gray)) {
                // A copy would reach clients that no rollout has chosen or watches. A standby needs none.
                if ((here != null || there != null) && !synchronizer.isReserve()) {
                    differences.add(MigrationText.ROLLOUT_NOT_COPIED.of(gray));
                }
                settle(view.changes().get(gray));
                continue;
            }
            if (unreadable.contains(gray)) {
                // An operator has created it again here. The two cannot be compared.
                settle(view.changes().get(gray));
                continue;
            }
            if (here != null && here.rule() != null && !configs.knows(gray, here.rule())) {
                differences.add(MigrationText.GRAY_UNSUPPORTED.of(gray));
                settle(view.changes().get(gray));
                continue;
            }
            boolean isDisputedDeletion = gray.isEmpty()
                    && synchronizer.isReserve()
                    && isDeletionAgainstGray(view, ours, theirs, hasUnknownVersion);
            boolean isRestored = synchronizer.isReserve() && isRestoredAfterDeletion(configs, view, gray, here, there);
            PendingChange change = gray.isEmpty() && here == null && hasUnknownVersion && !isDisputedDeletion
                    ? null
                    : view.changes().get(gray);
            Sentence what = gray.isEmpty() ? MigrationText.ITS_CONTENT.of() : MigrationText.PART_GRAY.of(gray);
            SealedValueChecker secrets = new SealedValueChecker(localConfigs, key, gray);
            ValueMerge.Writer<Version> toHere = value -> {
                if (value != null && isRoster) {
                    secrets.checkReadable(value);
                } else if (value != null) {
                    // A deletion that the source has not got must not make room for its plain text.
                    boolean isDeleted = here == null && change != null;
                    secrets.checkCopyHere(
                            value, isDeleted ? secrets.history().findFirst().orElse(null) : served(ours, gray));
                }
                writeHere(configs, entry, gray, value);
            };
            boolean hasSecrets =
                    isRoster && digest(here) != digest(there) && (secrets.isSealed(here) || secrets.isSealed(there));
            differences.addAll(new ValueMerge<>(this, ValueKind.VERSION, id(gray), what, here, there, change)
                    .winningConflictIf(winsConflict(here, there, existedAtStart(gray, there, change)))
                    .holdingConflictIf(hasSecrets)
                    .disputedIf(isDisputedDeletion
                            || isRestored
                            || (hasSecrets && precedesCopying(secrets, here, there, change)))
                    .guarding(ChangeSubjects.of(key), gray)
                    .judgedBy(difference -> judge(evidence(configs, gray, ours, theirs, change != null), difference))
                    .run(toHere, value -> {
                        if (!isRoster) {
                            if (value != null) {
                                secrets.checkCopyThere(value, served(theirs, gray));
                            }
                            secrets.checkLoggable(there);
                        }
                        // Another Roster rejects a value whose key it lacks, and keeps the replaced one in its history.
                        SourceWriter writer = source.writer();
                        (isRoster && !secrets.isLoggable(there) ? writer.unlogged() : writer)
                                .write(key, gray, value, there);
                        if (value == null && gray.isEmpty()) {
                            keepGrays(source.writer(), configs, Maps.filterKeys(theirs, ours::containsKey));
                        }
                    }));
            if (isDisputedDeletion) {
                // A copy of the gray version would decide the conflict.
                again(ObservedEvidence.CONFIRM_MS);
                return differences;
            } else if (isRestored && gray.isEmpty()) {
                return differences;
            }
            boolean isCommon = synchronizer.agreed().get(id(gray)) == digest(there);
            if (there != null && isCommon) {
                published.put(gray, new Published(digest(there), there.change().atMs()));
            }
            if (gray.isEmpty()) {
                publishedAtMs = there != null && isCommon ? there.change().atMs() : 0;
            }
        }
        published.keySet().retainAll(present);
        if (present.isEmpty() && !journal.hasChanges(ChangeSubjects.of(key))) {
            synchronizer.drop(key, this);
        }
        return differences;
    }

    /** Whether one side has deleted the configuration, and the other one has changed a gray version meanwhile. */
    private static boolean isDeletionAgainstGray(
            ChangeJournal.View view,
            Map<String, Version> ours,
            Map<String, Version> theirs,
            boolean hasUnknownVersion) {
        boolean hasOwnChange = view.changes().containsKey("");
        if (ours.isEmpty()) {
            return hasOwnChange && theirs.containsKey("") && hasUnknownVersion;
        }
        return theirs.isEmpty()
                && ours.containsKey("")
                && !hasOwnChange
                && view.changes().keySet().stream()
                        .anyMatch(gray -> ours.containsKey(gray) && !Steps.isRolloutName(gray));
    }

    /** Whether one side has a version from before the other side's deletion, as after a restore from a backup. */
    private boolean isRestoredAfterDeletion(
            ConfigReader configs, ChangeJournal.View view, String gray, @Nullable Version here, @Nullable Version there)
            throws IOException {
        PendingChange change = view.changes().get(gray);
        if (here != null) {
            ConfigReader.Trace trace = there == null && change != null && ValueMerge.isInitial(change)
                    ? configs.trace(key, gray, here.content())
                    : null;
            Long deletedAtMs = trace != null && trace.hadContent() ? trace.deletedAtMs() : null;
            return deletedAtMs != null && deletedAtMs > here.change().atMs();
        }
        ConfigEntry entry = view.data().config();
        if (there == null || change != null || entry == null) {
            return false;
        }
        // A restore ends the connection. Without one, the source has only created the version again at once.
        long connectedAtMs = synchronizer.connectedAtMs();
        return entry.history().stream()
                .filter(each -> each.isRemoval()
                        && (each.gray().isEmpty() || each.gray().equals(gray)))
                .mapToLong(each -> each.change().atMs())
                .anyMatch(atMs -> there.change().atMs() < atMs && atMs < connectedAtMs);
    }

    /** Whether two versions have differed before sealed values were copied, when operators set them on each side. */
    private boolean precedesCopying(
            SealedValueChecker secrets,
            @Nullable Version here,
            @Nullable Version there,
            @Nullable PendingChange change) {
        if (here == null || there == null) {
            return false;
        }
        return change != null
                ? synchronizer.precedesCopying(change)
                : synchronizer.precedesCopying(there.change().atMs()) && !secrets.sealsAllOf(there, here);
    }

    /** What the clients of a gray version get on one side. */
    public static @Nullable Version served(Map<String, Version> side, String gray) {
        return side.getOrDefault(gray, side.get(""));
    }

    /** The copy of a deletion takes all gray versions along in a Roster source, also those that exist here. */
    private void keepGrays(SourceWriter writer, ConfigReader configs, Map<String, Version> grays) throws IOException {
        for (Map.Entry<String, Version> each : grays.entrySet()) {
            if (!Steps.isRolloutName(each.getKey()) && !configs.read(key).containsKey(each.getKey())) {
                writer.write(key, each.getKey(), each.getValue(), null);
            }
        }
    }

    private ChangeEvidence evidence(
            ConfigReader configs,
            String gray,
            Map<String, Version> ours,
            Map<String, Version> theirs,
            boolean isPending) {
        Version here = Objects.requireNonNull(ours.get(gray));
        Published common = published.get(gray);
        long atMs = common != null && common.digest() == digest(here)
                ? common.atMs()
                : here.change().atMs();
        // A gray version that has gone together with its configuration shares the evidence for that.
        ChangeEvidence withoutHistory = !gray.isEmpty() && theirs.isEmpty() && ours.containsKey("")
                ? evidence(configs, "", ours, theirs, false)
                : observations;
        return new ConfigEvidence(configs, key, gray, here, atMs, isPending, theirs.get(gray), withoutHistory);
    }

    private ChangeEvidence.Verdict judge(ChangeEvidence evidence, ChangeEvidence.Difference difference)
            throws IOException {
        ChangeEvidence.Verdict verdict = evidence.judge(difference);
        if (verdict == ChangeEvidence.Verdict.DOUBTFUL && observations.isWatched(difference.id())) {
            synchronizer.onSourceLoss();
        }
        return verdict;
    }

    private String id(String gray) {
        return "configuration " + key + ' ' + gray;
    }

    /** Whether neither side has changed its version since the start. No clock decides that. */
    private boolean existedAtStart(String gray, @Nullable Version there, @Nullable PendingChange change) {
        return change != null
                && ValueMerge.isInitial(change)
                && change.getReplacedCount() == 0
                && Objects.requireNonNull(theirsAtFirst).getOrDefault(gray, SyncedDigests.ABSENT) == digest(there);
    }

    /** The operator's choice settles the conflicts that existed at the start; in any other, the later change wins. */
    private boolean winsConflict(@Nullable Version here, @Nullable Version there, boolean existedAtStart) {
        long hereMs = here == null ? 0 : here.change().atMs();
        long thereMs = there == null ? 0 : there.change().atMs();
        return switch (existedAtStart ? synchronizer.plan().getOptions().getConflicts() : Conflicts.CONFLICTS_NEWEST) {
            case CONFLICTS_OURS -> true;
            case CONFLICTS_THEIRS -> false;
            case CONFLICTS_NEWEST, CONFLICTS_UNSPECIFIED, UNRECOGNIZED -> hereMs > thereMs;
        };
    }

    private static @Nullable ConfigVersion inForce(ConfigEntry entry, String gray) {
        GrayVersion version = entry.gray(gray);
        if (version != null) {
            return version.version();
        }
        return gray.isEmpty() ? entry.current() : null;
    }

    private void writeHere(ConfigReader configs, @Nullable ConfigEntry entry, String gray, @Nullable Version there)
            throws IOException {

        ConfigVersion present = entry == null ? null : inForce(entry, gray);
        ConfigCommand.Condition unchanged = new ConfigCommand.Condition(present == null ? 0 : present.revision(), null);
        if (there == null) {
            localConfigs.copy(new ConfigCommand.Remove(
                    key,
                    gray,
                    unchanged,
                    change(new ConfigChange("", "", "", 0), 0),
                    gray.isEmpty() && entry != null && !entry.grays().isEmpty()));
            return;
        }
        localConfigs.checkNewName(key);
        List<ConfigCommand> commands = new ArrayList<>();
        if (entry == null && gray.isEmpty() && synchronizer.plan().getOptions().getHistory()) {
            List<Version> earlier = configs.history(key, MAX_HISTORY_LENGTH).stream()
                    .dropWhile(each -> each.content().equals(there.content()))
                    .filter(each -> !each.content().isBlank())
                    // Versions from before a value was sealed have its plain text.
                    .takeWhile(each -> new SealedValueChecker(localConfigs, key, gray).sealsAllOf(each, there))
                    .toList();
            for (Version version : Lists.reverse(earlier)) {
                commands.add(publication(
                        key,
                        "",
                        new Version(version.content(), there.attributes(), null, change(version.change(), 0)),
                        commands.isEmpty() ? unchanged : ConfigCommand.Condition.NONE));
            }
        }
        // The version that it replaces ages from this time, and was in force at least until the migration began.
        long earliestMs = present == null ? 0 : synchronizer.plan().getSinceMs();
        // In one command, so that no client gets an earlier version.
        commands.add(publication(
                key,
                gray,
                new Version(there.content(), there.attributes(), there.rule(), change(there.change(), earliestMs)),
                commands.isEmpty() ? unchanged : ConfigCommand.Condition.NONE));
        localConfigs.copy(commands.size() == 1 ? commands.get(0) : new ConfigCommand.Batch(commands));
    }

    /** Its time stays, unless it is too early or the clock of the source is ahead. */
    private ConfigChange change(ConfigChange original, long earliestMs) {
        long nowMs = members.wallClockMs();
        return new ConfigChange(
                Text.shown(original.author()),
                Text.shown(original.address()),
                "copied from " + synchronizer.origin(),
                original.atMs() <= 0 ? nowMs : Math.min(nowMs, Math.max(earliestMs, original.atMs())));
    }

    /** Throws why this server would refuse a name. */
    public static void check(Limits limits, ConfigKey key) {
        ConfigRules.key(limits.namespace(key.namespace()), key.group(), key.dataId());
    }

    /** Throws why this server would refuse a version. */
    public static ConfigCommand publication(
            ConfigKey key, String gray, Version version, ConfigCommand.Condition condition) {
        GrayRule rule = version.rule();
        return new ConfigCommand.Publish(
                key,
                gray,
                rule == null ? null : ConfigRules.gray(gray, rule),
                ConfigRules.content(version.bytes(), version.content().isBlank()),
                ConfigRules.attributes(version.attributes().asPatch()),
                condition,
                version.change());
    }

    /** What each registry keeps of a version. */
    public static long digest(@Nullable Version version) {
        if (version == null) {
            return SyncedDigests.ABSENT;
        }
        GrayRule rule = version.rule();
        ConfigAttributes attributes = version.attributes();
        if (rule != null) {
            return SyncedDigests.digest(version.content(), rule.kind(), rule.expression());
        }
        long plain = SyncedDigests.digest(
                version.content(),
                attributes.type(),
                attributes.app(),
                attributes.description(),
                new TreeSet<>(Splitter.on(',').splitToList(attributes.tags())));
        return attributes.encryptedDataKey().isEmpty()
                ? plain
                : SyncedDigests.digest(plain, attributes.encryptedDataKey());
    }
}
