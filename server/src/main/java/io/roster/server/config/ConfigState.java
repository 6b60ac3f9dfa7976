// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.collect.Comparators;
import com.google.common.collect.FluentIterable;
import com.google.common.collect.Iterables;
import io.roster.server.config.ResolvedConfig.Source;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Lineage;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All configurations in memory, without their contents: the effect of the commands in the durable log. One thread at a time
 * changes it; any thread reads it.
 */
public final class ConfigState {

    private static final int MAX_CONFIGS = 1_000_000;
    private static final long EXPIRY_INTERVAL_MS = TimeUnit.HOURS.toMillis(1);

    private final ConcurrentNavigableMap<ConfigKey, ConfigEntry> entries = new ConcurrentSkipListMap<>();
    private final ContentStore contents;
    private final int maxSize;

    /** The memory of the entries that are not gone, without their old versions. */
    private final Budget memory;

    private final OldVersions oldVersions = new OldVersions(entries);
    private final SharedValues shared = new SharedValues();
    private final ConfigQuotas quotas = new ConfigQuotas();
    private final RunningRollouts rollouts = new RunningRollouts();

    private volatile long revision;
    private volatile Lineage lineage = Lineage.NONE;
    private volatile boolean hasInherited;
    private volatile long forgottenRevision;

    /** The number of entries: the map would count them each time. */
    private final AtomicInteger size = new AtomicInteger();

    private volatile long digest;

    /** The entries with a present version. */
    private final AtomicInteger count = new AtomicInteger();

    /** The time of the latest change. It is known after a restart, too: each change leaves a version with its time. */
    private long changedMs;

    /** Its revision. */
    private long changedRevision;

    private boolean isReleased;

    /**
     * @param memory counts the memory of the configurations without their contents; its limits are only checked by
     *     {@link #reserve}, never when a command is applied
     */
    public ConfigState(ContentStore contents, Budget memory) {
        this(contents, memory, MAX_CONFIGS);
    }

    ConfigState(ContentStore contents, Budget memory, int maxSize) {
        this.maxSize = maxSize;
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

    /** Which namespaces inherit from which. */
    public Lineage lineage() {
        return lineage;
    }

    /** Namespaces have other parents from now on. */
    public void use(Lineage next) {
        if (!next.isEmpty()) {
            hasInherited = true;
        }
        lineage = next;
    }

    /** Whether a namespace has or had a parent. Its clients can then lose a configuration without a removal. */
    public boolean hasInherited() {
        return hasInherited;
    }

    /**
     * The version that a client gets. The nearest namespace that has one for it decides: a gray version, else the
     * rollout, else the stable version.
     */
    public ResolvedConfig resolve(ConfigKey key, ConfigClient client) {
        ResolvedConfig nearest = resolve(entries.get(key), key.namespace(), client);
        if (nearest.version() != null || lineage.isEmpty()) {
            return nearest;
        }
        for (String ancestor : Iterables.skip(lineage.withAncestors(key.namespace()), 1)) {
            ResolvedConfig inherited = resolve(entries.get(key.in(ancestor)), key.namespace(), client);
            if (inherited.version() != null) {
                return inherited;
            }
            nearest = nearest.entry() == null ? inherited : nearest;
        }
        return nearest;
    }

    private static ResolvedConfig resolve(@Nullable ConfigEntry entry, String namespace, ConfigClient client) {
        if (entry == null) {
            return ResolvedConfig.NONE;
        }
        for (GrayVersion gray : entry.grays()) {
            if (gray.rule().matches(entry.key(), client.hosts(), client.labels())) {
                return new ResolvedConfig(entry, gray.version(), Source.GRAY);
            }
        }
        Rollout rollout = entry.runningRollout();
        if (rollout != null && rollout.progress().reaches(client.identity(namespace))) {
            return new ResolvedConfig(entry, rollout.version(), Source.ROLLOUT);
        }
        Source stable = entry.key().namespace().equals(namespace) ? Source.OWN : Source.INHERITED;
        return new ResolvedConfig(entry, entry.current(), entry.current() == null ? Source.NONE : stable);
    }

    /** The configurations with a running rollout in either form, sorted by key. */
    public List<ConfigEntry> rollingOut() {
        return rollouts.keys()
                .map(entries::get)
                .filter(entry -> entry != null && entry.isRollingOut())
                .toList();
    }

    /** The entries with a running rollout that a client of a configuration may get, the nearest first. */
    public List<ConfigEntry> rollingOut(ConfigKey key) {
        if (rollouts.isEmpty()) {
            return List.of();
        }
        return lineage.withAncestors(key.namespace()).stream()
                .map(namespace -> entries.get(key.in(namespace)))
                .filter(entry -> entry != null && entry.runningRollout() != null)
                .toList();
    }

    /** Whether a rollout of a configuration takes precedence over the version that a client gets now. */
    public boolean isOutranked(ResolvedConfig present, ConfigKey rollingOut) {
        ConfigEntry entry = present.entry();
        if (entry == null || present.version() == null) {
            return true;
        }
        if (!entry.key().equals(rollingOut)) {
            return lineage.withAncestors(rollingOut.namespace())
                    .contains(entry.key().namespace());
        }
        GrayVersion unconverted = entry.unconvertedRollout();
        return present.source() != Source.GRAY
                || (unconverted != null && unconverted.version().revision() == present.revision());
    }

    RunningRollouts rollouts() {
        return rollouts;
    }

    /** The attributes of the stable version, own or inherited. */
    public ConfigAttributes stableAttributes(ConfigKey key) {
        ConfigVersion stable = ConfigEdit.present(findOrInherit(key), "");
        return stable == null ? ConfigAttributes.NONE : stable.attributes();
    }

    /** The entry of the nearest namespace that has a stable version. Else a removed one, or null. */
    public @Nullable ConfigEntry findOrInherit(ConfigKey key) {
        if (lineage.isEmpty()) {
            return entries.get(key);
        }
        ConfigEntry removed = null;
        for (String namespace : lineage.withAncestors(key.namespace())) {
            ConfigEntry entry = entries.get(key.in(namespace));
            if (entry != null && entry.current() != null) {
                return entry;
            }
            removed = removed == null ? entry : removed;
        }
        return removed;
    }

    /**
     * The keys that a search finds in a namespace and its ancestors, as keys of this namespace. A key may come twice.
     *
     * @param search gets one of these namespaces
     */
    public Iterator<ConfigKey> withInherited(String namespace, Function<String, Collection<ConfigEntry>> search) {
        return FluentIterable.from(lineage.withAncestors(namespace))
                .transformAndConcat(search::apply)
                .transform(entry -> entry.key().namespace().equals(namespace)
                        ? entry.key()
                        : entry.key().in(namespace))
                .iterator();
    }

    /** The keys of other namespaces whose programs may get a configuration, because they have none of their own. */
    public Stream<ConfigKey> heirs(ConfigKey key) {
        return lineage.descendants(key.namespace()).stream().map(key::in).filter(heir -> {
            ConfigEntry entry = findOrInherit(heir);
            return entry == null
                    || entry.current() == null
                    || lineage.withAncestors(key.namespace())
                            .contains(entry.key().namespace());
        });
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
        return startingWith(key, "");
    }

    /**
     * The same in the key's namespace and its ancestors, sorted by data id, which may repeat.
     *
     * @param from leaves out the data ids before this one
     */
    public Iterable<ConfigEntry> startingWithInLineage(ConfigKey key, String from) {
        List<Collection<ConfigEntry>> ranges = lineage.withAncestors(key.namespace()).stream()
                .map(namespace -> startingWith(key.in(namespace), from))
                .toList();
        return Iterables.mergeSorted(
                ranges, Comparator.comparing(entry -> entry.key().dataId()));
    }

    private Collection<ConfigEntry> startingWith(ConfigKey key, String from) {
        // No name can contain this character.
        ConfigKey end = new ConfigKey(key.namespace(), key.group(), key.dataId() + '\uffff');
        ConfigKey first = Comparators.max(key, new ConfigKey(key.namespace(), key.group(), from));
        return entries.subMap(Comparators.min(first, end), end).values();
    }

    /** The versions that count toward the history budget instead of {@link #memory}. */
    public OldVersions oldVersions() {
        return oldVersions;
    }

    /** What the history budget has dropped since the last call. Waits for a running command. */
    public synchronized HistoryLosses takeLosses() {
        return oldVersions.takeLosses();
    }

    /** The latest deletion that the history budget has dropped since this state was loaded; 0 if there is none. */
    public long forgottenRevision() {
        return forgottenRevision;
    }

    /** The memory of the configurations with all their versions, but without their contents. */
    public long heldBytes() {
        return memory.used() + oldVersions.droppable(true).memory();
    }

    /** The memory that quotas limit. Each {@linkplain ProtectedVersions protected version} counts for its author. */
    public Budget memory() {
        return memory;
    }

    /**
     * Reserves the memory that a command will need, before it is written to the log. What the command replaces is free again; a
     * removal is always possible. A rollback needs no room in the budget of the heap, which clients may have filled.
     *
     * @return to be ended when the command has taken effect
     * @throws RegistryException RESOURCE_EXHAUSTED if there is not enough
     */
    public Budget.Reservation reserve(ConfigCommand command, HistoryLimits ofCommand) {
        ConfigGrowth growth = ConfigGrowth.of(this, command, ofCommand, ProtectedVersions::of);
        Budget.Reservation reserved = memory.reservation(growth.author());
        try {
            if (command instanceof ConfigCommand.Rollback) {
                checkOwnLimit(growth);
            } else if (growth.bytes() > 0) {
                memory.check(growth.author(), growth.bytes());
                checkNamespaces(command);
                reserved.add(growth.bytes());
            }
        } catch (RegistryException full) {
            // Trying again does not help.
            throw full.retryAfter(0);
        }
        return reserved;
    }

    /** During a migration, a publish also leaves a pending change, which counts for its namespace. */
    private void checkNamespaces(ConfigCommand command) {
        if (command instanceof ConfigCommand.Batch batch) {
            batch.commands().forEach(this::checkNamespaces);
        } else if (command instanceof ConfigCommand.Publish publish) {
            memory.check(Budget.namespace(publish.key().namespace()), 1);
        }
    }

    private void checkOwnLimit(ConfigGrowth growth) {
        String author = growth.author();
        if (growth.bytes() > Math.max(0, memory.maxOf(author) - memory.used(author))) {
            throw memory.rejection(author);
        }
    }

    /** Stops counting the entries, because this state is no longer used. Backups may still read them. */
    public synchronized void release() {
        if (isReleased) {
            return;
        }
        isReleased = true;
        entries.values().stream()
                .filter(entry -> !entry.isGone())
                .forEach(entry -> ConfigMemory.count(ProtectedVersions.of(entry), -1, memory));
    }

    /**
     * Applies a command.
     *
     * @return the keys whose clients may get another version
     * @throws RegistryException if it is refused; nothing was changed
     */
    public synchronized Set<ConfigKey> apply(ConfigCommand command, HistoryLimits ofCommand) {
        if (command instanceof ConfigCommand.SetQuota set) {
            quotas.set(set.quota());
            return Set.of();
        }
        ConfigEdit edit = new ConfigEdit(this, shared, ofCommand);
        edit.apply(command);
        Map<ConfigKey, ConfigEntry> changed = edit.changed();
        quotas.check(entries, changed);
        revision = edit.revision();
        long formerMs = changedMs;
        Set<ConfigKey> visible = new LinkedHashSet<>();
        for (ConfigEntry entry : changed.values()) {
            ConfigEntry before = put(entry);
            if (before == null || !entry.servesSameAs(before)) {
                visible.add(entry.key());
            }
        }
        if (changedMs / EXPIRY_INTERVAL_MS != formerMs / EXPIRY_INTERVAL_MS) {
            expire(changedMs, ofCommand);
        }
        HistorySize budget = ofCommand.budget();
        if (budget != null) {
            oldVersions.dropBeyond(budget, ofCommand.isByNamespace(), this::put, this::forget);
        }
        return visible;
    }

    private void forget(ConfigEntry deleted) {
        long last = deleted.history().get(0).revision();
        forgottenRevision = Math.max(forgottenRevision(), last);
        remove(deleted);
        if (last == changedRevision) {
            // A member that starts from a snapshot must take the same change for the latest one.
            changedRevision = 0;
            changedMs = 0;
            entries.values().forEach(this::noteChange);
        }
    }

    private void remove(ConfigEntry entry) {
        count(entry, -1);
        entries.remove(entry.key());
        size.decrementAndGet();
    }

    /**
     * Removes versions that are too old, and configurations that were removed long ago: at the first change of each hour. The time
     * comes from the changes, so that all servers have the same versions.
     */
    private void expire(long nowMs, HistoryLimits limits) {
        for (ConfigEntry entry : entries.values()) {
            List<ConfigVersion> kept = limits.kept(entry, nowMs);
            if (kept.size() == entry.history().size()) {
                continue;
            }
            if (kept.isEmpty()) {
                remove(entry);
            } else {
                count(entry, -1);
                ConfigEntry shorter = entry.withHistory(kept);
                entries.put(entry.key(), shorter);
                count(shorter, 1);
            }
        }
    }

    /**
     * Removes those of some contents that no version has. Waits for the disk.
     *
     * @param old what {@link ContentStore#old} returned
     */
    public synchronized void removeUnusedContents(OldContents old) {
        for (ConfigEntry entry : entries.values()) {
            for (ConfigVersion version : entry.history()) {
                if (!version.isRemoval()) {
                    old.keep(version.digest());
                }
            }
        }
        contents.remove(old);
    }

    /** Whether all contents have files. */
    public synchronized boolean hasAllContents() {
        return entries.isEmpty()
                || contents.hasAll(entries.values().stream()
                        .flatMap(entry -> entry.history().stream())
                        .filter(version -> !version.isRemoval())
                        .map(ConfigVersion::digest));
    }

    /** Returns the entry that it replaces. */
    private @Nullable ConfigEntry put(ConfigEntry entry) {
        ConfigEntry before = entries.put(entry.key(), entry);
        count(before, -1);
        count(entry, 1);
        size.addAndGet(before == null ? 1 : 0);
        int added = (entry.current() == null ? 0 : 1) - (before == null || before.current() == null ? 0 : 1);
        count.addAndGet(added);
        quotas.add(entry.key(), added);
        rollouts.update(entry);
        noteChange(entry);
        return before;
    }

    private void noteChange(ConfigEntry entry) {
        ConfigVersion latest = entry.history().get(0);
        if (latest.revision() >= changedRevision) {
            changedRevision = latest.revision();
            changedMs = latest.change().atMs();
        }
    }

    private void count(@Nullable ConfigEntry entry, int sign) {
        if (entry == null) {
            return;
        }
        ConfigEntry kept = ProtectedVersions.of(entry);
        if (!entry.isGone()) {
            ConfigMemory.count(kept, sign, memory);
        }
        oldVersions.count(entry, kept, sign);
        long next = digest + sign * entry.digest();
        digest = next;
    }

    /** The sum of the digests of all entries. */
    public long digest() {
        return digest;
    }

    /** The number of entries, with those that were removed lately. */
    int size() {
        return size.get();
    }

    int maxSize() {
        return maxSize;
    }

    /** How many configurations exist. */
    public int count() {
        return count.get();
    }

    /** How many configurations a namespace or, unless it is empty, one of its groups has. */
    public int count(String namespace, String group) {
        return quotas.count(namespace, group);
    }

    /** A deleted namespace keeps no owners, so that an apply to a new one of that name starts afresh. */
    public synchronized void forgetOwners(String namespace) {
        ofNamespace(namespace).stream()
                .filter(entry -> entry.ownership() != null)
                .toList()
                .forEach(entry -> put(entry.withOwnership(null)));
    }

    /** For a dry run: throws RESOURCE_EXHAUSTED if a quota would reject this batch. */
    public void checkQuotas(List<ConfigCommand> batch) {
        quotas.checkPlanned(entries, batch);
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

    /** This data replaces later data, whose revisions must not be used again; see {@link RevisionRanges}. */
    public synchronized void beginHistory(long nowMs) {
        revision = RevisionRanges.next(revision, nowMs);
    }

    /** Removes everything. */
    public synchronized void clear() {
        entries.values().forEach(entry -> count(entry, -1));
        entries.clear();
        quotas.clear();
        rollouts.clear();
        count.set(0);
        size.set(0);
        revision = 0;
        changedRevision = 0;
        changedMs = 0;
    }

    /** The contents. */
    public ContentStore contents() {
        return contents;
    }

    /** The gray version or rollout with a name, own or inherited. */
    public ResolvedConfig resolveGray(ConfigKey key, String name) {
        for (String namespace : lineage().withAncestors(key.namespace())) {
            ConfigEntry entry = find(key.in(namespace));
            GrayVersion gray = entry == null ? null : entry.shownGray(name);
            if (gray != null) {
                return new ResolvedConfig(entry, gray.version(), ResolvedConfig.Source.GRAY);
            }
            if (entry != null && entry.current() != null) {
                break;
            }
        }
        return ResolvedConfig.NONE;
    }

    /** The namespaces that have configurations, sorted. */
    public List<String> namespaces(int most) {
        List<String> found = new ArrayList<>();
        Iterator<ConfigEntry> rest = all().iterator();
        while (rest.hasNext() && found.size() < most) {
            String namespace = rest.next().key().namespace();
            // Removed configurations stay for their history.
            if (count(namespace, "") > 0) {
                found.add(namespace);
            }
            rest = after(new ConfigKey(namespace + '\0', "", "")).iterator();
        }
        return found;
    }
}
