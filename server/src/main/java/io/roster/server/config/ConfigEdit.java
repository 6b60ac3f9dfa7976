// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The effect of one command on the configurations, before any reader sees it. Used by the thread that applies the command. */
final class ConfigEdit {

    private static final int MAX_GRAYS = 10;

    private final ConfigState state;
    private final SharedValues shared;
    private final HistoryLimits limits;
    private final Map<ConfigKey, ConfigEntry> changed = new LinkedHashMap<>();

    /** The keys that this command has migrated before their entries exist. */
    private final Set<ConfigKey> migrated = new HashSet<>();

    private long revision;

    ConfigEdit(ConfigState state, SharedValues shared, HistoryLimits limits) {
        this.state = state;
        this.shared = shared;
        this.limits = limits;
        this.revision = state.revision();
    }

    /** The new entries. */
    Map<ConfigKey, ConfigEntry> changed() {
        return changed;
    }

    /** The revision of the last change. */
    long revision() {
        return revision;
    }

    /**
     * Adds the effect of a command.
     *
     * @throws RegistryException if it is refused
     */
    void apply(ConfigCommand command) {
        if (command instanceof ConfigCommand.Publish publish) {
            publish(publish);
        } else if (command instanceof ConfigCommand.Remove remove) {
            remove(remove);
        } else if (command instanceof ConfigCommand.Rollback rollback) {
            rollBack(rollback);
        } else if (command instanceof ConfigCommand.StartRollout start) {
            start(start);
        } else if (command instanceof ConfigCommand.UpdateRollout update) {
            update(update);
        } else if (command instanceof ConfigCommand.TakePlace take) {
            takePlace(take);
        } else if (command instanceof ConfigCommand.MigrateRollout migrate) {
            migrate(migrate);
        } else if (command instanceof ConfigCommand.Own own) {
            own(own);
        } else {
            ((ConfigCommand.Batch) command).commands().forEach(each -> apply(each));
        }
    }

    private @Nullable ConfigEntry present(ConfigKey key) {
        ConfigEntry entry = changed.get(key);
        return entry == null ? state.find(key) : entry;
    }

    /** The version in force: a gray one or, if the name is empty, the one of all clients. */
    static @Nullable ConfigVersion present(@Nullable ConfigEntry entry, String grayName) {
        if (entry == null || grayName.isEmpty()) {
            return entry == null ? null : entry.current();
        }
        GrayVersion gray = entry.gray(grayName);
        return gray == null ? null : gray.version();
    }

    private static void check(ConfigKey key, @Nullable ConfigVersion present, ConfigCommand.Condition condition) {
        Long expected = condition.revision();
        long actual = present == null ? 0 : present.revision();
        if (expected != null && expected != actual) {
            throw RegistryException.aborted(
                    actual == 0
                            ? ErrorText.CONFIG_DELETED.of(key, expected)
                            : ErrorText.OTHER_REVISION.of(
                                    CommonText.CONFIGURATION.of(key),
                                    actual,
                                    expected == 0 ? ErrorText.NO_REVISION.of() : expected));
        }
        String md5 = condition.md5();
        if (md5 != null && present != null && !md5.equals(present.digest().md5Text())) {
            throw RegistryException.aborted(
                    "configuration " + key + " has the MD5 " + present.digest().md5Text() + " (expected: " + md5 + ")");
        }
    }

    private void publish(ConfigCommand.Publish publish) {
        ConfigEntry entry = present(publish.key());
        ConfigVersion present = present(entry, publish.gray());
        check(publish.key(), present, publish.condition());
        checkRoom(entry);
        if (!publish.gray().isEmpty()
                && present == null
                && entry != null
                && entry.grays().size() >= MAX_GRAYS) {
            throw RegistryException.exhausted(
                            "gray versions of " + publish.key(), MAX_GRAYS, ErrorText.REMOVE_SOME.of())
                    .within("gray");
        }
        ConfigAttributes attributes =
                (present == null ? ConfigAttributes.NONE : present.attributes()).with(publish.attributes());
        if (publish.gray().isEmpty()) {
            supersede(publish.key(), RolloutText.SUPERSEDED.of(), publish.change());
        }
        put(
                publish.key(),
                publish.rule(),
                new ConfigVersion(
                        nextRevision(),
                        publish.gray(),
                        state.contents().put(publish.content()),
                        attributes,
                        publish.change()));
    }

    private void checkRoom(@Nullable ConfigEntry entry) {
        // If the budget can drop the deleted ones, it bounds their number.
        int deleted = limits.isByNamespace() ? state.oldVersions().deletedCount() : 0;
        if (entry == null && state.size() - deleted >= state.maxSize()) {
            throw RegistryException.exhausted("configurations", state.maxSize(), ErrorText.REMOVE_SOME.of());
        }
    }

    private long nextRevision() {
        return ++revision;
    }

    private void remove(ConfigCommand.Remove remove) {
        ConfigEntry entry = present(remove.key());
        ConfigVersion present = present(entry, remove.gray());
        check(remove.key(), present, remove.condition());
        Rollout running = entry == null ? null : entry.runningRollout();
        if (remove.gray().isEmpty()) {
            supersede(remove.key(), RolloutText.ENDED_BY_DELETION.of(), remove.change());
        } else if (present == null
                && running != null
                && running.version().gray().equals(remove.gray())) {
            throw RegistryException.precondition(isRunning(remove.key()));
        }
        if (entry != null && remove.gray().isEmpty() && !remove.keepsGray()) {
            entry.grays().forEach(each -> remove(each.version(), remove));
        }
        if (present != null) {
            remove(present, remove);
        }
    }

    private void remove(ConfigVersion version, ConfigCommand.Remove remove) {
        put(
                remove.key(),
                null,
                new ConfigVersion(nextRevision(), version.gray(), null, version.attributes(), remove.change()));
    }

    private void rollBack(ConfigCommand.Rollback rollback) {
        ConfigEntry entry = present(rollback.key());
        ConfigVersion former = entry == null ? null : entry.version(rollback.toRevision());
        if (entry == null || former == null || former.isRemoval()) {
            throw RegistryException.notFound(ErrorText.NO_SUCH_CONTENT.of(rollback.key(), rollback.toRevision()));
        }
        check(rollback.key(), entry.current(), rollback.condition());
        supersede(rollback.key(), RolloutText.SUPERSEDED.of(), rollback.change());
        put(
                rollback.key(),
                null,
                new ConfigVersion(nextRevision(), "", former.content(), former.attributes(), rollback.change()));
    }

    private void start(ConfigCommand.StartRollout start) {
        ConfigKey key = start.key();
        checkStart(present(key), start);
        checkRoom(present(key));
        checkProgress(start.steps(), start.progress());
        state.rollouts().checkRoom(key.namespace());
        ConfigEntry entry = addToHistory(
                key,
                new ConfigVersion(
                        nextRevision(),
                        start.steps().gray(),
                        state.contents().put(start.content()),
                        state.stableAttributes(key).with(start.attributes()),
                        start.change()));
        changed.put(
                key,
                entry.withRollout(new Rollout(
                        entry.history().get(0),
                        entry.currentRevision(),
                        start.steps(),
                        start.criteria(),
                        0,
                        start.progress(),
                        null)));
    }

    private static void checkStart(@Nullable ConfigEntry entry, ConfigCommand.StartRollout start) {
        if (entry != null && entry.isRollingOut()) {
            throw RegistryException.precondition(isRunning(start.key()));
        }
        check(start.key(), present(entry, ""), start.condition());
    }

    private static Sentence isRunning(ConfigKey key) {
        return RolloutText.ROLLOUT_RUNS.of(key);
    }

    private static void checkProgress(Steps steps, Rollout.Progress progress) {
        if (progress.step() < 0 || progress.step() >= steps.all().size()) {
            throw RegistryException.invalid("step", Integer.toString(progress.step()), "one of " + steps.text());
        }
        if (progress.places().size() > Rollout.MAX_PLACES) {
            throw RegistryException.exhausted("clients of a rollout", Rollout.MAX_PLACES, "promote or abort it");
        }
        if (progress.failures().size() > Rollout.MAX_FAILURES) {
            throw RegistryException.exhausted("failures of a rollout", Rollout.MAX_FAILURES, "abort it");
        }
        if (progress.exclusions().size() > Rollout.MAX_EXCLUSIONS) {
            throw RegistryException.exhausted(
                    "exclusions of a rollout", Rollout.MAX_EXCLUSIONS, "exclude a user instead");
        }
    }

    private void update(ConfigCommand.UpdateRollout update) {
        ConfigEntry entry = present(update.key());
        Rollout running = entry == null ? null : entry.runningRollout();
        if (entry == null
                || running == null
                || running.revision() != update.revision()
                || running.serial() != update.serial()) {
            throw hasChanged(update.key());
        }
        checkProgress(running.steps(), update.progress());
        replace(entry, running.next(update.progress(), update.outcome()));
    }

    private void takePlace(ConfigCommand.TakePlace take) {
        ConfigEntry entry = present(take.key());
        Rollout running = entry == null ? null : entry.runningRollout();
        if (entry == null || running == null) {
            throw hasChanged(take.key());
        }
        Rollout.Progress next = take.applyTo(running);
        checkProgress(running.steps(), next);
        replace(entry, running.next(next, null));
    }

    private static RegistryException hasChanged(ConfigKey key) {
        return RegistryException.aborted(RolloutText.ROLLOUT_CHANGED.of(key));
    }

    /** Ends the running rollout, if there is one, because the stable version changes. */
    private void supersede(ConfigKey key, Sentence reason, ConfigChange by) {
        ConfigEntry entry = present(key);
        Rollout running = entry == null ? null : entry.runningRollout();
        if (entry != null && running != null) {
            ConfigChange change = new ConfigChange(by.author(), by.address(), reason.text(), by.atMs());
            replace(
                    entry,
                    running.next(
                            running.progress(), new Rollout.Outcome(Rollout.Outcome.Kind.SUPERSEDED, reason, change)));
        }
    }

    /** Replaces the rollout. The history shows an end as the removal of its version. */
    private void replace(ConfigEntry entry, Rollout next) {
        ConfigKey key = entry.key();
        changed.put(key, entry.withRollout(next));
        Rollout.Outcome outcome = next.outcome();
        if (outcome == null) {
            return;
        }
        ConfigVersion version = next.version();
        Ownership ownership = entry.ownership();
        if (ownership != null) {
            changed.put(key, entry.withRollout(next).withOwnership(ownership.after(version, outcome.kind())));
        }
        if (outcome.kind() == Rollout.Outcome.Kind.PROMOTED) {
            ConfigChange change = new ConfigChange(
                    version.change().author(),
                    "",
                    version.change().message(),
                    outcome.change().atMs());
            put(key, null, new ConfigVersion(nextRevision(), "", version.content(), version.attributes(), change));
        }
        addToHistory(
                key, new ConfigVersion(nextRevision(), version.gray(), null, version.attributes(), outcome.change()));
    }

    private void migrate(ConfigCommand.MigrateRollout migrate) {
        ConfigKey key = migrate.key();
        ConfigEntry entry = present(key);
        GrayVersion gray = entry == null ? null : entry.unconvertedRollout();
        if (migrate.revision() != (gray == null ? 0 : gray.version().revision())) {
            throw migrate.revision() == 0 ? RegistryException.precondition(isRunning(key)) : hasChanged(key);
        }
        if (entry == null) {
            migrated.add(key);
            return;
        }
        Rollout rollout = entry.lastRollout();
        if (gray == null || rollout == null) {
            changed.put(key, entry.withRollout(rollout));
            return;
        }
        checkProgress(rollout.steps(), migrate.progress());
        List<GrayVersion> others =
                entry.grays().stream().filter(each -> !each.equals(gray)).toList();
        replace(entry.withVersions(entry.current(), others, entry.history()), rollout.next(migrate.progress(), null));
        // In the old form, a new stable version did not end the rollout by itself.
        if (entry.currentRevision() > rollout.revision()) {
            supersede(key, RolloutText.SUPERSEDED.of(), entry.history().get(0).change());
        }
    }

    private void own(ConfigCommand.Own own) {
        ConfigEntry entry = present(own.key());
        check(own.key(), present(entry, ""), own.condition());
        long claimed = own.ownership() == null ? 0 : own.ownership().rollout();
        if (claimed != 0) {
            Rollout running = entry == null ? null : entry.runningRollout();
            if (running == null || running.revision() != claimed) {
                throw hasChanged(own.key());
            }
        } else if (entry != null && entry.isRollingOut()) {
            throw RegistryException.aborted(isRunning(own.key()));
        }
        if (entry != null) {
            changed.put(own.key(), entry.withOwnership(own.ownership()));
        }
    }

    private void put(ConfigKey key, @Nullable GrayRule rule, ConfigVersion version) {
        changed.put(key, next(presentOrNew(key, version), rule, shared.of(version), limits));
    }

    /** Adds a version of a rollout. A gray version with the same name stays. */
    private ConfigEntry addToHistory(ConfigKey key, ConfigVersion version) {
        ConfigEntry entry = withLatest(presentOrNew(key, version), shared.of(version), limits);
        changed.put(key, entry);
        return entry;
    }

    private ConfigEntry presentOrNew(ConfigKey key, ConfigVersion first) {
        ConfigEntry entry = present(key);
        return entry != null ? entry : ConfigEntry.empty(shared.of(key), first.revision(), migrated.contains(key));
    }

    /** An entry with one more version. */
    static ConfigEntry next(ConfigEntry entry, @Nullable GrayRule rule, ConfigVersion version, HistoryLimits limits) {
        List<GrayVersion> grays = new ArrayList<>(entry.grays());
        ConfigVersion current = entry.current();
        if (version.gray().isEmpty()) {
            current = version.isRemoval() ? null : version;
        } else {
            grays.removeIf(gray -> gray.name().equals(version.gray()));
            if (rule != null && !version.isRemoval()) {
                grays.add(new GrayVersion(version.gray(), rule, version));
                grays.sort(Comparator.comparingInt(gray -> -gray.rule().priority()));
            }
        }
        return withLatest(entry.withVersions(current, List.copyOf(grays), entry.history()), version, limits);
    }

    private static ConfigEntry withLatest(ConfigEntry entry, ConfigVersion version, HistoryLimits limits) {
        List<ConfigVersion> history = new ArrayList<>(entry.history().size() + 1);
        history.add(version);
        history.addAll(entry.history());
        return entry.withHistory(
                limits.kept(entry.withHistory(history), version.change().atMs()));
    }
}
