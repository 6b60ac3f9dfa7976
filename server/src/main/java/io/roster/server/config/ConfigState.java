// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * All configurations in memory, without their contents: the effect of the commands in the durable log. One thread at a time
 * changes it; any thread reads it.
 */
public final class ConfigState {

    private static final long EXPIRY_INTERVAL_MS = TimeUnit.HOURS.toMillis(1);

    private static final int MAX_GRAYS = 10;
    private static final int MAX_CONFIGS = 1_000_000;

    private final ConcurrentNavigableMap<ConfigKey, ConfigEntry> entries = new ConcurrentSkipListMap<>();
    private final ContentStore contents;

    /** The memory of all entries. */
    private final Budget memory;

    private final SharedValues shared = new SharedValues();
    private final ConfigQuotas quotas = new ConfigQuotas();

    private volatile long revision;

    /** The number of entries: the map would count them each time. */
    private int size;

    private volatile long digest;

    /** The entries with a present version. */
    private final AtomicInteger count = new AtomicInteger();

    /** Those of the command that is being applied. */
    private HistoryLimits limits = HistoryLimits.DEFAULT;

    /** The time of the latest change. It is known after a restart, too: each change leaves a version with its time. */
    private long changedMs;

    /** Its revision. */
    private long changedRevision;

    /** Creates an empty state without a limit for its memory. */
    public ConfigState(ContentStore contents) {
        this(contents, Budget.unlimited());
    }

    /**
     * @param memory counts the memory of the configurations without their contents; its limits are only checked by
     *     {@link #reserve}, never when a command is applied
     */
    public ConfigState(ContentStore contents, Budget memory) {
        this.contents = contents;
        this.memory = memory;
    }

    /** The revision of the latest change. */
    public long revision() {
        return revision;
    }

    /** The configuration with this key, or null if there has been none for long. */
    public @Nullable ConfigEntry find(ConfigKey key) {
        return entries.get(key);
    }

    /** All configurations, sorted by key, with those that were removed lately. */
    public Collection<ConfigEntry> all() {
        return entries.values();
    }

    /** The configurations after a key. */
    public Collection<ConfigEntry> after(ConfigKey key) {
        return entries.tailMap(key, false).values();
    }

    /** The configurations of a namespace. */
    public Collection<ConfigEntry> ofNamespace(String namespace) {
        return entries.subMap(new ConfigKey(namespace, "", ""), new ConfigKey(namespace + '\0', "", ""))
                .values();
    }

    /** The configurations of a group whose names begin with that of a key. */
    public Collection<ConfigEntry> startingWith(ConfigKey key) {
        // No name can contain this character.
        return entries.subMap(key, new ConfigKey(key.namespace(), key.group(), key.dataId() + '\uffff'))
                .values();
    }

    /** The memory of the configurations without their contents. Each version counts for its author. */
    public Budget memory() {
        return memory;
    }

    /**
     * Reserves the memory that a command will need, before it is written to the log. What the command replaces is free again; a
     * removal is always possible.
     *
     * @return to be ended when the command has taken effect
     * @throws RegistryException RESOURCE_EXHAUSTED if there is not enough
     */
    public Budget.Reservation reserve(ConfigCommand command, HistoryLimits ofCommand) {
        long growth = growth(command, ofCommand);
        Budget.Reservation reserved = memory.reservation(author(command));
        try {
            reserved.add(Math.max(0, growth));
        } catch (RegistryException full) {
            // Trying again does not help.
            throw full.retryAfter(0);
        }
        return reserved;
    }

    private static String author(ConfigCommand command) {
        if (command instanceof ConfigCommand.Batch batch) {
            return batch.commands().isEmpty() ? "" : author(batch.commands().get(0));
        } else if (command instanceof ConfigCommand.Rollback rollback) {
            return rollback.change().author();
        }
        return command instanceof ConfigCommand.Publish publish
                ? publish.change().author()
                : "";
    }

    private long growth(ConfigCommand command, HistoryLimits ofCommand) {
        if (command instanceof ConfigCommand.Batch batch) {
            return batch.commands().stream()
                    .mapToLong(each -> growth(each, ofCommand))
                    .sum();
        }
        ConfigKey key;
        GrayRule rule = null;
        ConfigVersion version;
        if (command instanceof ConfigCommand.Publish publish) {
            key = publish.key();
            rule = publish.rule();
            ConfigVersion present = present(entries.get(key), publish.gray());
            version = new ConfigVersion(
                    Long.MAX_VALUE,
                    publish.gray(),
                    ContentDigest.NONE,
                    (present == null ? ConfigAttributes.NONE : present.attributes()).with(publish.attributes()),
                    publish.change());
        } else if (command instanceof ConfigCommand.Rollback rollback) {
            key = rollback.key();
            ConfigEntry entry = entries.get(key);
            ConfigVersion former = entry == null ? null : entry.version(rollback.toRevision());
            if (former == null) {
                return 0;
            }
            version = new ConfigVersion(Long.MAX_VALUE, "", ContentDigest.NONE, former.attributes(), rollback.change());
        } else {
            return 0;
        }
        ConfigEntry entry = entries.get(key);
        return ConfigMemory.of(next(key, entry, rule, version, ofCommand)) - ConfigMemory.of(entry);
    }

    /**
     * Applies a command.
     *
     * @return the keys that have changed
     * @throws RegistryException if it is refused; nothing was changed
     */
    public synchronized Set<ConfigKey> apply(ConfigCommand command, HistoryLimits ofCommand) {
        if (command instanceof ConfigCommand.SetQuota set) {
            quotas.set(set.quota());
            return Set.of();
        }
        limits = ofCommand;
        Map<ConfigKey, ConfigEntry> changed = new LinkedHashMap<>();
        long before = revision;
        try {
            apply(command, changed);
            quotas.check(entries, changed);
        } catch (RuntimeException refusal) {
            revision = before;
            throw refusal;
        }
        long formerMs = changedMs;
        changed.values().forEach(this::put);
        if (changedMs / EXPIRY_INTERVAL_MS != formerMs / EXPIRY_INTERVAL_MS) {
            expire(changedMs);
        }
        return changed.keySet();
    }

    private void apply(ConfigCommand command, Map<ConfigKey, ConfigEntry> changed) {
        if (command instanceof ConfigCommand.Publish publish) {
            publish(publish, changed);
        } else if (command instanceof ConfigCommand.Remove remove) {
            remove(remove, changed);
        } else if (command instanceof ConfigCommand.Rollback rollback) {
            rollBack(rollback, changed);
        } else {
            ((ConfigCommand.Batch) command).commands().forEach(each -> apply(each, changed));
        }
    }

    private @Nullable ConfigEntry present(ConfigKey key, Map<ConfigKey, ConfigEntry> changed) {
        ConfigEntry entry = changed.get(key);
        return entry == null ? entries.get(key) : entry;
    }

    /** The version in force: a gray one or, if the name is empty, the one of all clients. */
    private static @Nullable ConfigVersion present(@Nullable ConfigEntry entry, String grayName) {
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
            throw RegistryException.of(
                    RegistryException.Code.ABORTED,
                    actual == 0
                            ? "configuration " + key + " does not exist (expected: revision " + expected + ")"
                            : "configuration " + key + " has revision " + actual + " (expected: "
                                    + (expected == 0 ? "it does not exist" : expected) + ")");
        }
        String md5 = condition.md5();
        if (md5 != null && present != null && !md5.equals(present.digest().md5Text())) {
            throw RegistryException.of(
                    RegistryException.Code.ABORTED,
                    "configuration " + key + " has the MD5 " + present.digest().md5Text() + " (expected: " + md5 + ")");
        }
    }

    private void publish(ConfigCommand.Publish publish, Map<ConfigKey, ConfigEntry> changed) {
        ConfigEntry entry = present(publish.key(), changed);
        ConfigVersion present = present(entry, publish.gray());
        check(publish.key(), present, publish.condition());
        if (entry == null && size >= MAX_CONFIGS) {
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
                        nextRevision(), publish.gray(), contents.put(publish.content()), attributes, publish.change()),
                changed);
    }

    private long nextRevision() {
        long next = revision + 1;
        revision = next;
        return next;
    }

    /** Removes one gray version or, with the configuration itself, all of them. */
    private void remove(ConfigCommand.Remove remove, Map<ConfigKey, ConfigEntry> changed) {
        ConfigEntry entry = present(remove.key(), changed);
        ConfigVersion present = present(entry, remove.gray());
        check(remove.key(), present, remove.condition());
        if (entry != null && remove.gray().isEmpty()) {
            entry.grays().forEach(each -> remove(each.version(), remove, changed));
        }
        if (present != null) {
            remove(present, remove, changed);
        }
    }

    private void remove(ConfigVersion version, ConfigCommand.Remove remove, Map<ConfigKey, ConfigEntry> changed) {
        put(
                remove.key(),
                present(remove.key(), changed),
                null,
                new ConfigVersion(nextRevision(), version.gray(), null, version.attributes(), remove.change()),
                changed);
    }

    private void rollBack(ConfigCommand.Rollback rollback, Map<ConfigKey, ConfigEntry> changed) {
        ConfigEntry entry = present(rollback.key(), changed);
        ConfigVersion former = entry == null ? null : entry.version(rollback.toRevision());
        if (entry == null || former == null || former.isRemoval()) {
            throw RegistryException.of(
                    RegistryException.Code.NOT_FOUND,
                    "configuration " + rollback.key() + " has no content with revision " + rollback.toRevision());
        }
        check(rollback.key(), entry.current(), rollback.condition());
        put(
                rollback.key(),
                entry,
                null,
                new ConfigVersion(nextRevision(), "", former.content(), former.attributes(), rollback.change()),
                changed);
    }

    private void put(
            ConfigKey key,
            @Nullable ConfigEntry entry,
            @Nullable GrayRule rule,
            ConfigVersion version,
            Map<ConfigKey, ConfigEntry> changed) {
        changed.put(key, next(entry == null ? shared.of(key) : entry.key(), entry, rule, shared.of(version), limits));
    }

    /** An entry with one more version. */
    private static ConfigEntry next(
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

    /**
     * Removes versions that are too old, and configurations that were removed long ago: at the first change of each hour. The time
     * comes from the changes, so that all servers have the same versions.
     */
    private void expire(long nowMs) {
        for (ConfigEntry entry : entries.values()) {
            List<ConfigVersion> kept = limits.kept(entry.history(), entry.current(), entry.grays(), nowMs);
            if (kept.size() == entry.history().size()) {
                continue;
            }
            count(entry, -1);
            if (kept.isEmpty()) {
                entries.remove(entry.key());
                size--;
            } else {
                ConfigEntry shorter =
                        new ConfigEntry(entry.key(), entry.created(), entry.current(), entry.grays(), kept);
                entries.put(entry.key(), shorter);
                count(shorter, 1);
            }
        }
    }

    /**
     * Removes those of some contents that no version has. Waits for the disk.
     *
     * @param files what {@link ContentStore#oldFiles} returned
     */
    public synchronized void removeUnusedContents(Set<String> files) {
        Set<String> unused = new HashSet<>(files);
        for (ConfigEntry entry : entries.values()) {
            for (ConfigVersion version : entry.history()) {
                if (!version.isRemoval()) {
                    unused.remove(version.digest().sha256Text());
                }
            }
        }
        contents.remove(unused);
    }

    /** Whether all contents are stored. After a restart of the machine, this is not known: then the answer is false. */
    public synchronized boolean hasAllContents() {
        return entries.isEmpty()
                || contents.hasAll(entries.values().stream()
                        .flatMap(entry -> entry.history().stream())
                        .filter(version -> !version.isRemoval())
                        .map(ConfigVersion::digest));
    }

    private void put(ConfigEntry entry) {
        ConfigEntry before = entries.put(entry.key(), entry);
        count(before, -1);
        count(entry, 1);
        size += before == null ? 1 : 0;
        int added = (entry.current() == null ? 0 : 1) - (before == null || before.current() == null ? 0 : 1);
        count.addAndGet(added);
        quotas.add(entry.key(), added);
        ConfigVersion latest = entry.history().get(0);
        if (latest.revision() >= changedRevision) {
            changedRevision = latest.revision();
            changedMs = latest.change().atMs();
        }
    }

    private void count(@Nullable ConfigEntry entry, int sign) {
        ConfigMemory.count(entry, sign, memory);
        long next = digest + (entry == null ? 0 : sign * entry.digest());
        digest = next;
    }

    /** The sum of the digests of all entries. */
    public long digest() {
        return digest;
    }

    /** How many configurations exist. */
    public int count() {
        return count.get();
    }

    /** How many configurations a namespace or, unless it is empty, one of its groups has. */
    public int count(String namespace, String group) {
        return quotas.count(namespace, group);
    }

    /** The quotas that operators have set, sorted by namespace and group. */
    public Collection<ConfigQuota> quotas() {
        return quotas.all();
    }

    /** The quota of a namespace or, unless it is empty, of one of its groups; null if there is none. */
    public @Nullable ConfigQuota quota(String namespace, String group) {
        return quotas.find(namespace, group);
    }

    /** Adds an entry from a snapshot or a backup. Its contents must be stored before it is read. */
    public synchronized void restore(ConfigEntry entry) {
        put(shared.of(entry));
        entry.history().forEach(version -> revision = Math.max(revision, version.revision()));
    }

    /** Adds a quota from a snapshot or a backup. */
    public synchronized void restore(ConfigQuota quota) {
        quotas.set(quota);
    }

    /** Later changes get revisions after this one. */
    public synchronized void restoreRevision(long last) {
        revision = Math.max(revision, last);
    }

    /** Removes everything. */
    public synchronized void clear() {
        entries.values().forEach(entry -> count(entry, -1));
        entries.clear();
        quotas.clear();
        count.set(0);
        size = 0;
        revision = 0;
        changedRevision = 0;
        changedMs = 0;
    }

    /** The contents. */
    public ContentStore contents() {
        return contents;
    }
}
