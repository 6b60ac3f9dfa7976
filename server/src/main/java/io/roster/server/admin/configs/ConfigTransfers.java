// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.collect.Lists;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.archive.ConfigArchive;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Copies configurations out of the server and into it. Thread: any; no method waits. */
public final class ConfigTransfers {

    /** Archives are written in memory, so the longest one depends on the size of the heap. */
    private static final int MAX_ARCHIVE_BYTES =
            (int) Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 16);

    /** Writes one archive at a time. */
    private static final Purpose EXPORTS = new Purpose("config-exports", "exports", 1, 10);

    private final ConfigStore store;
    private final ConfigPermissions permissions;
    private final ContentReads contentReads;
    private final ConfigPublisher publisher;
    private final SyntaxLog syntaxLog;

    private final AuditLog audit;
    private final Lane exports;

    public ConfigTransfers(
            ConfigStore store,
            ConfigPermissions permissions,
            ContentReads contentReads,
            ConfigPublisher publisher,
            SyntaxLog syntaxLog,
            AuditLog audit,
            Workers workers) {
        this.store = store;
        this.permissions = permissions;
        this.contentReads = contentReads;
        this.publisher = publisher;
        this.syntaxLog = syntaxLog;
        this.audit = audit;
        this.exports = workers.open(EXPORTS);
    }

    /** What happens to configurations that exist already with another content. */
    public enum Existing {
        /** Nothing is published at all. */
        REFUSE,
        SKIP,
        /** Also skips those that the history shows as deleted, so that repeating an import undoes no deletion. */
        SKIP_ALSO_DELETED,
        REPLACE
    }

    /** What an import does with one configuration. */
    public enum Effect {
        ADDED,
        REPLACED,
        /** It exists already, and the import may not replace it. */
        SKIPPED,
        /** It was deleted, and the import may not restore it. */
        STAYS_DELETED,
        /** It exists already with this content. */
        UNCHANGED
    }

    /** One configuration of an import. */
    public record Imported(ConfigKey key, Effect effect) {

        /** Whether it gets a new version. */
        boolean isPublished() {
            return effect == Effect.ADDED || effect == Effect.REPLACED;
        }
    }

    /** What an import would do, with an effect for each item. */
    public record Plan(List<Imported> effects, List<ConfigCommand> commands, boolean isRefused) {}

    /**
     * What an import has done.
     *
     * @param revision the revision of the changes; 0 if nothing was published
     */
    public record Import(List<Imported> configurations, long revision) {}

    /**
     * A zip file with some configurations. The caller of this method must be allowed to read them. Fails with RESOURCE_EXHAUSTED if
     * it would be too long, or if too many others are being written.
     *
     * @param isVersion1 whether to use the format of Nacos 1
     */
    public CompletableFuture<byte[]> archive(
            Caller caller, String action, List<ConfigEntry> entries, boolean isVersion1) {
        Iterable<ConfigArchive.Item> items = () -> entries.stream()
                .filter(entry -> entry.current() != null)
                .map(this::item)
                .iterator();
        List<String> names = Lists.transform(entries, entry -> entry.key().toString());
        return exports.submit(caller.budgetName(), () -> {
            try {
                byte[] archive = ConfigArchive.write(items, isVersion1, MAX_ARCHIVE_BYTES);
                audit.exported(caller, action, names, AuditLog.outcome(null));
                return archive;
            } catch (RuntimeException | Error failure) {
                audit.exported(caller, action, names, AuditLog.outcome(failure));
                throw failure;
            }
        });
    }

    private ConfigArchive.Item item(ConfigEntry entry) {
        ConfigVersion current = Objects.requireNonNull(entry.current());
        return item(entry, current, contentReads.read(current));
    }

    private static ConfigArchive.Item item(ConfigEntry entry, ConfigVersion version, byte[] content) {
        return new ConfigArchive.Item(
                entry.key().group(),
                entry.key().dataId(),
                content,
                version.attributes().asPatch());
    }

    /**
     * The content and the attributes of some configurations, which can be published together. The caller of this method must be
     * allowed to read them.
     *
     * @throws RegistryException with INVALID_ARGUMENT if they are too long together
     */
    public CompletableFuture<List<ConfigArchive.Item>> items(Caller caller, List<ConfigEntry> entries) {
        List<CompletableFuture<ConfigArchive.Item>> items = new ArrayList<>();
        long bytes = 0;
        for (ConfigEntry entry : entries) {
            ConfigVersion current = entry.current();
            if (current != null) {
                bytes += current.digest().length();
                if (bytes > ConfigRules.MAX_CONTENT_BYTES) {
                    throw RegistryException.invalid(
                            "configurations",
                            "more than " + ConfigRules.MAX_CONTENT_BYTES + " bytes together",
                            "fewer at a time");
                }
                items.add(contentReads.content(caller, current).thenApply(content -> item(entry, current, content)));
            }
        }
        return Futures.all(items);
    }

    /**
     * Publishes several configurations: all of them, or none. Fails with a RegistryException: ABORTED if somebody changes one of
     * them at the same time. Syntax errors are only logged.
     *
     * @param action the request, for the audit log
     */
    public CompletableFuture<Import> publish(
            Caller caller,
            String namespace,
            List<ConfigArchive.Item> items,
            Existing existing,
            ConfigChange change,
            String action) {
        Plan plan = plan(caller, namespace, items, existing, change, action);
        plan.commands().forEach(syntaxLog::check);
        return publish(caller, namespace, plan, action);
    }

    /** The same for a plan of this caller whose contents are checked already. */
    public CompletableFuture<Import> publish(Caller caller, String namespace, Plan plan, String action) {
        return plan.isRefused() || plan.commands().isEmpty()
                ? CompletableFuture.completedFuture(new Import(plan.effects(), 0))
                : publisher
                        .executeAll(caller, namespace, action, plan.commands())
                        .thenApply(revision -> new Import(plan.effects(), revision));
    }

    /** Authorizes an import and finds its effects. Changes nothing. */
    public Plan plan(
            Caller caller,
            String namespace,
            List<ConfigArchive.Item> items,
            Existing existing,
            ConfigChange change,
            String action) {
        List<Imported> effects = new ArrayList<>();
        List<ConfigCommand> commands = new ArrayList<>();
        Set<ConfigKey> keys = new HashSet<>();
        boolean isRefused = false;
        for (ConfigArchive.Item item : items) {
            ConfigKey key = key(namespace, item);
            if (!keys.add(key)) {
                throw RegistryException.invalid("configurations", key + " twice", "each of them once");
            }
            permissions.authorize(caller, Role.WRITE, key, action);

            ConfigEntry entry = store.configs().find(key);
            ConfigVersion current = entry == null ? null : entry.current();
            Effect effect = effect(entry, item, existing);
            Imported imported = new Imported(key, effect);
            effects.add(imported);
            isRefused |= effect == Effect.SKIPPED && existing == Existing.REFUSE;
            if (imported.isPublished()) {
                commands.add(new ConfigCommand.Publish(
                        key,
                        "",
                        null,
                        item.content(),
                        attributes(item),
                        new ConfigCommand.Condition(current == null ? 0 : current.revision(), null),
                        change));
            }
        }
        return new Plan(effects, commands, isRefused);
    }

    private static ConfigKey key(String namespace, ConfigArchive.Item item) {
        try {
            return ConfigRules.key(namespace, item.group(), item.dataId());
        } catch (RegistryException refusal) {
            throw refusal.within(Text.shown(item.group() + '/' + item.dataId()));
        }
    }

    private static ConfigAttributes.Patch attributes(ConfigArchive.Item item) {
        try {
            return ConfigRules.attributes(item.attributes());
        } catch (RegistryException refusal) {
            throw refusal.within(item.group() + '/' + item.dataId());
        }
    }

    private static Effect effect(@Nullable ConfigEntry entry, ConfigArchive.Item item, Existing existing) {
        ConfigVersion current = entry == null ? null : entry.current();
        if (current == null) {
            boolean wasDeleted = entry != null && entry.deletion() != null;
            return wasDeleted && existing == Existing.SKIP_ALSO_DELETED ? Effect.STAYS_DELETED : Effect.ADDED;
        }
        boolean isEqual = ContentDigest.of(item.content()).equals(current.digest())
                && current.attributes().has(item.attributes());
        if (isEqual) {
            return Effect.UNCHANGED;
        }
        return existing == Existing.REPLACE ? Effect.REPLACED : Effect.SKIPPED;
    }

    /** Removes several configurations together. Those that do not exist have no effect. */
    public CompletableFuture<Void> remove(Caller caller, List<ConfigKey> keys, ConfigChange change, String action) {

        keys.forEach(key -> permissions.authorize(caller, Role.WRITE, key, action));
        return keys.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : publisher
                        .executeAll(
                                caller,
                                keys.get(0).namespace(),
                                action,
                                keys.stream()
                                        .map(key -> publisher.removal(key, "", change))
                                        .toList())
                        .thenApply(revision -> null);
    }
}
