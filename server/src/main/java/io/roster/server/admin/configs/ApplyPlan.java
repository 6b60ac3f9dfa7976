// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.v1.AppliedConfig;
import io.roster.proto.v1.AppliedConfig.Conflict;
import io.roster.proto.v1.AppliedConfig.Effect;
import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.server.admin.api.Sentences;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCheck;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigCommand.Condition;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.Ownership;
import io.roster.server.config.Rollout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one apply would do. It compares three contents: the file, the current one, and the one that was last applied.
 * Each command expects the revision that was compared. Used by one thread at a time, which may wait for the disk.
 */
final class ApplyPlan {

    /** Half of what gRPC clients accept by default. */
    private static final int MAX_PREVIOUS_BYTES = 2 << 20;

    private final ConfigStore store;
    private final ContentReads contentReads;
    private final ConfigChecks checks;
    private final ApplyConfigsRequest request;
    private final ConfigChange change;
    private final List<AppliedConfig.Builder> effects = new ArrayList<>();
    private final List<ConfigCommand> commands = new ArrayList<>();

    /** Check that the unchanged files still are. Otherwise two applies at once could leave a mix of two commits. */
    private final List<ConfigCommand> guards = new ArrayList<>();

    /** The configurations that it publishes or deletes. */
    private final Map<ConfigKey, AppliedConfig.Builder> changed = new LinkedHashMap<>();

    /** Make running rollouts the owner's. Nothing else is executed while a file needs a rollout. */
    private final List<ConfigCommand> claims = new ArrayList<>();

    private int previousBytes;

    ApplyPlan(
            ConfigStore store,
            ContentReads contentReads,
            ConfigChecks checks,
            ApplyConfigsRequest request,
            ConfigChange change) {
        this.store = store;
        this.contentReads = contentReads;
        this.checks = checks;
        this.request = request;
        this.change = change;
    }

    boolean owns(ConfigEntry entry) {
        Ownership ownership = entry.ownership();
        return ownership != null && ownership.owner().equals(request.getOwner());
    }

    void addFile(ConfigKey key, byte[] content) {
        ConfigEntry entry = store.configs().find(key);
        ConfigVersion current = entry == null ? null : entry.current();
        ContentDigest digest = ContentDigest.of(content);
        Ownership next = new Ownership(request.getOwner(), digest.sha256Text());
        AppliedConfig.Builder effect = newEffect(key, current);
        Ownership last = entry == null ? null : entry.ownership();
        if (last != null
                && (current != null || last.rollout() != 0)
                && !last.owner().equals(next.owner())
                && !request.getTakeOver()) {
            conflict(effect, Conflict.CONFLICT_OTHER_OWNER, "its owner is " + last.owner());
        }
        if (entry != null && current != null && current.digest().equals(digest)) {
            keep(entry, next, effect);
        } else {
            publish(key, entry, content, digest, effect);
        }
    }

    /** Adds a configuration of the owner that has no file. */
    void addOrphan(ConfigEntry entry) {
        ConfigKey key = entry.key();
        ConfigVersion current = entry.current();
        if (request.getPrune()) {
            commands.add(new ConfigCommand.Own(key, null, expecting(current)));
        }
        if (current == null) {
            if (request.getPrune() && entry.isRollingOut()) {
                checkRollout(entry, newEffect(key, null).setEffect(Effect.EFFECT_ORPHANED));
            }
            return;
        }
        AppliedConfig.Builder effect = newEffect(key, current).setEffect(Effect.EFFECT_ORPHANED);
        if (!request.getPrune()) {
            return;
        }
        addPrevious(effect.setEffect(Effect.EFFECT_DELETE), current);
        checkRollout(entry, effect);
        checkManualChange(entry, effect);
        if (!entry.grays().isEmpty() && !request.getOverwrite()) {
            conflict(effect, Conflict.CONFLICT_MANUAL_CHANGE, "its gray versions would be deleted too");
        }
        if (isInAncestor(key)) {
            effect.addWarnings("the inherited configuration takes its place");
        }
        if (store.configs().heirs(key).findAny().isPresent()) {
            effect.addWarnings("other namespaces inherit it");
        }
        changed.put(key, effect);
        commands.add(new ConfigCommand.Remove(key, "", expecting(current), change));
    }

    Set<ConfigKey> changedKeys() {
        return changed.keySet();
    }

    /** Decides which files need a rollout, after all are added. In doubt, a file is not published. */
    void addListeners(ListenerSearch.Result found) {
        changed.forEach((key, effect) -> {
            boolean hasListeners = found.listened().contains(key);
            if (effect.getEffect() == Effect.EFFECT_DELETE) {
                if (hasListeners || !found.doubt().isEmpty()) {
                    effect.addWarnings("a deletion is not rolled out in steps; all listeners lose it at once");
                }
            } else if (hasListeners) {
                effect.setNeedsRollout(true);
            } else if (!effect.getNeedsRollout() && !found.doubt().isEmpty()) {
                conflict(effect, Conflict.CONFLICT_LISTENERS_UNKNOWN, "it may have listeners: " + found.doubt());
            }
        });
    }

    List<ConfigKey> keysToRollOut() {
        return changed.entrySet().stream()
                .filter(each -> each.getValue().getNeedsRollout())
                .map(Map.Entry::getKey)
                .toList();
    }

    List<ConfigCommand> claims() {
        return claims;
    }

    List<AppliedConfig> effects() {
        return effects.stream().map(AppliedConfig.Builder::build).toList();
    }

    boolean hasConflict() {
        return effects.stream().anyMatch(each -> each.getConflict() != Conflict.CONFLICT_UNSPECIFIED);
    }

    /** The batch; empty if there is nothing to do. */
    List<ConfigCommand> commands() {
        return commands.isEmpty()
                ? List.of()
                : Stream.concat(guards.stream(), commands.stream()).toList();
    }

    private AppliedConfig.Builder newEffect(ConfigKey key, @Nullable ConfigVersion current) {
        AppliedConfig.Builder effect =
                AppliedConfig.newBuilder().setPreviousRevision(current == null ? 0 : current.revision());
        effect.getKeyBuilder()
                .setNamespace(key.namespace())
                .setGroup(key.group())
                .setDataId(key.dataId());
        effects.add(effect);
        return effect;
    }

    private void keep(ConfigEntry entry, Ownership next, AppliedConfig.Builder effect) {
        effect.setEffect(owns(entry) ? Effect.EFFECT_UNCHANGED : Effect.EFFECT_ADOPT);
        ConfigCommand own = new ConfigCommand.Own(entry.key(), next, expecting(entry.current()));
        if (!next.equals(entry.ownership())) {
            checkRollout(entry, effect);
            commands.add(own);
        } else if (entry.isRollingOut()) {
            effect.addWarnings("a rollout of different content is running");
        } else {
            guards.add(own);
        }
    }

    private void publish(
            ConfigKey key,
            @Nullable ConfigEntry entry,
            byte[] content,
            ContentDigest digest,
            AppliedConfig.Builder effect) {
        ConfigVersion current = entry == null ? null : entry.current();
        effect.setEffect(current == null ? Effect.EFFECT_ADD : Effect.EFFECT_REPLACE);
        ConfigAttributes.Patch attributes = checkSyntax(key, content, effect);
        if (current != null && !current.attributes().encryptedDataKey().isEmpty()) {
            effect.setConflict(Conflict.CONFLICT_ENCRYPTED)
                    .setProblem("a client has encrypted it; publish it with that client");
        } else if (current != null) {
            addPrevious(effect, current);
        } else if (isInAncestor(key)) {
            effect.addWarnings("it takes the place of the inherited configuration");
        }
        ConfigCommand publish = InheritedAttributes.addTo(
                new ConfigCommand.Publish(key, "", null, content, attributes, expecting(current), change),
                store.configs());
        changed.put(key, effect);
        if (entry != null) {
            Rollout running = entry.runningRollout();
            if (request.getWithRollouts()
                    && running != null
                    && running.version().digest().equals(digest)) {
                claim(entry, running, effect);
            } else {
                checkRollout(entry, effect);
                checkManualChange(entry, effect);
                checkRolledBack(entry, digest, effect);
            }
            if (!entry.grays().isEmpty()) {
                effect.addWarnings("its gray versions stay, and their clients keep them");
            }
        }
        ConfigCommand own =
                new ConfigCommand.Own(key, new Ownership(request.getOwner(), digest.sha256Text()), Condition.NONE);
        // Own needs an entry. It also fails if a rollout has started meanwhile, which Publish would end.
        commands.addAll(current == null ? List.of(own, publish, own) : List.of(own, publish));
    }

    /** The servers promote a rollout also after its command has ended. That must not look like a manual change. */
    private void claim(ConfigEntry entry, Rollout running, AppliedConfig.Builder effect) {
        effect.setNeedsRollout(true).setRunningRollout(running.revision());
        Ownership last = entry.ownership();
        String applied = last != null && (entry.current() != null || owns(entry)) ? last.sha256() : "";
        Ownership next = new Ownership(request.getOwner(), applied, running.revision());
        if (!next.equals(last)) {
            claims.add(new ConfigCommand.Own(entry.key(), next, expecting(entry.current())));
        }
    }

    private void checkRolledBack(ConfigEntry entry, ContentDigest digest, AppliedConfig.Builder effect) {
        FailedRollout failed = FailedRollout.of(entry, digest);
        if (failed == null) {
            return;
        }
        // It may have no listeners because it has crashed them.
        effect.setNeedsRollout(request.getWithRollouts());
        if (!request.getOverwrite() && !(request.getWithRollouts() && failed.mayBeRepeated())) {
            conflict(effect, Conflict.CONFLICT_ROLLED_BACK, failed.problem());
        }
        if (effect.getConflict() != Conflict.CONFLICT_ROLLED_BACK) {
            effect.addWarnings(failed.problem());
        }
    }

    private ConfigAttributes.Patch checkSyntax(ConfigKey key, byte[] content, AppliedConfig.Builder effect) {
        ConfigCheck check = checks.ofApplied(key, content);
        ConfigCheck.Result found = request.getForce() ? check.skip() : check.run();
        ConfigCheck.Result result = request.getWithPreviousContents() ? found : found.withoutContent();
        effect.setCheckedAs(result.checkedAs()).addAllWarnings(Sentences.texts(result.warnings()));
        if (!result.problem().isEmpty()) {
            effect.setConflict(Conflict.CONFLICT_SYNTAX)
                    .setProblem(result.problem().text());
        }
        return result.attributes();
    }

    private static void checkRollout(ConfigEntry entry, AppliedConfig.Builder effect) {
        if (entry.isRollingOut()) {
            conflict(effect, Conflict.CONFLICT_ROLLOUT, "a rollout is running; wait for it, or abort it");
        }
    }

    private void checkManualChange(ConfigEntry entry, AppliedConfig.Builder effect) {
        String problem = manualChange(entry);
        if (problem != null && !request.getOverwrite()) {
            conflict(effect, Conflict.CONFLICT_MANUAL_CHANGE, problem);
        }
    }

    private @Nullable String manualChange(ConfigEntry entry) {
        ConfigVersion current = entry.current();
        Ownership last = entry.ownership();
        if (current == null) {
            return owns(entry) ? "deleted since the last apply" : null;
        }
        if (last != null && last.sha256().equals(current.digest().sha256Text())) {
            return null;
        }
        ConfigChange manual = current.change();
        String author = manual.author().isEmpty() ? manual.address() : manual.author();
        return (last == null ? "published without apply" : "changed since the last apply") + " (revision "
                + current.revision() + (author.isEmpty() ? "" : " by " + author) + ')';
    }

    private static void conflict(AppliedConfig.Builder effect, Conflict conflict, String problem) {
        if (effect.getConflict() == Conflict.CONFLICT_UNSPECIFIED) {
            effect.setConflict(conflict).setProblem(problem);
        }
    }

    /** The caller could not read it afterwards: an old version leaves the history when it is replaced. */
    private void addPrevious(AppliedConfig.Builder effect, ConfigVersion current) {
        int length = current.digest().length();
        if (request.getWithPreviousContents() && previousBytes + length <= MAX_PREVIOUS_BYTES) {
            previousBytes += length;
            effect.setPreviousContent(new String(contentReads.read(current), StandardCharsets.UTF_8));
        }
    }

    private boolean isInAncestor(ConfigKey key) {
        String parent = store.configs().lineage().parentOf(key.namespace());
        ConfigEntry inherited = parent == null ? null : store.configs().findOrInherit(key.in(parent));
        return inherited != null && inherited.current() != null;
    }

    private static Condition expecting(@Nullable ConfigVersion current) {
        return new Condition(current == null ? 0 : current.revision(), null);
    }
}
