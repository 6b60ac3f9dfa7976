// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The effect of one command on the configurations, before any reader sees it. Used by the thread that applies the command. */
final class ConfigEdit {

    private static final int MAX_GRAYS = 10;

    private static final int MAX_CONFIGS = 1_000_000;

    private final ConfigState state;
    private final SharedValues shared;
    private final HistoryLimits limits;
    private final Map<ConfigKey, ConfigEntry> changed = new LinkedHashMap<>();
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
                            ? "configuration " + key + " does not exist (expected: revision " + expected + ")"
                            : "configuration " + key + " has revision " + actual + " (expected: "
                                    + (expected == 0 ? "it does not exist" : expected) + ")");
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
        if (entry == null && state.size() >= MAX_CONFIGS) {
            throw RegistryException.exhausted("configurations", MAX_CONFIGS, "remove some");
        }
        if (!publish.gray().isEmpty()
                && present == null
                && entry != null
                && entry.grays().size() >= MAX_GRAYS) {
            throw RegistryException.exhausted("gray versions of " + publish.key(), MAX_GRAYS, "remove some")
                    .within("gray");
        }
        ConfigAttributes attributes =
                (present == null ? ConfigAttributes.NONE : present.attributes()).with(publish.attributes());
        put(
                publish.key(),
                entry,
                publish.rule(),
                new ConfigVersion(
                        nextRevision(),
                        publish.gray(),
                        state.contents().put(publish.content()),
                        attributes,
                        publish.change()));
    }

    private long nextRevision() {
        return ++revision;
    }

    private void remove(ConfigCommand.Remove remove) {
        ConfigEntry entry = present(remove.key());
        ConfigVersion present = present(entry, remove.gray());
        check(remove.key(), present, remove.condition());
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
                present(remove.key()),
                null,
                new ConfigVersion(nextRevision(), version.gray(), null, version.attributes(), remove.change()));
    }

    private void rollBack(ConfigCommand.Rollback rollback) {
        ConfigEntry entry = present(rollback.key());
        ConfigVersion former = entry == null ? null : entry.version(rollback.toRevision());
        if (entry == null || former == null || former.isRemoval()) {
            throw RegistryException.notFound(
                    "configuration " + rollback.key() + " has no content with revision " + rollback.toRevision());
        }
        check(rollback.key(), entry.current(), rollback.condition());
        put(
                rollback.key(),
                entry,
                null,
                new ConfigVersion(nextRevision(), "", former.content(), former.attributes(), rollback.change()));
    }

    private void put(ConfigKey key, @Nullable ConfigEntry entry, @Nullable GrayRule rule, ConfigVersion version) {
        changed.put(key, next(entry == null ? shared.of(key) : entry.key(), entry, rule, shared.of(version), limits));
    }

    /** An entry with one more version. */
    static ConfigEntry next(
            ConfigKey key,
            @Nullable ConfigEntry entry,
            @Nullable GrayRule rule,
            ConfigVersion version,
            HistoryLimits limits) {
        List<ConfigVersion> history = new ArrayList<>();
        history.add(version);
        if (entry != null) {
            history.addAll(entry.history());
        }
        List<GrayVersion> grays = new ArrayList<>(entry == null ? List.of() : entry.grays());
        ConfigVersion current = entry == null ? null : entry.current();
        if (version.gray().isEmpty()) {
            current = version.isRemoval() ? null : version;
        } else {
            grays.removeIf(gray -> gray.name().equals(version.gray()));
            if (rule != null && !version.isRemoval()) {
                grays.add(new GrayVersion(version.gray(), rule, version));
                grays.sort(Comparator.comparingInt(gray -> -gray.rule().priority()));
            }
        }
        return new ConfigEntry(
                key,
                entry == null ? version.revision() : entry.created(),
                current,
                List.copyOf(grays),
                limits.kept(history, current, grays, version.change().atMs()));
    }
}
