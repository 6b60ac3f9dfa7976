// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.services;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.DurableCommand.EditMetadata;
import io.roster.server.core.command.DurableCommand.RemoveOverride;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.DurableCommand.SwapOverride;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.OverrideFields;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.audit.AuditTargets;
import io.roster.server.security.principal.Caller;
import io.roster.server.storage.raft.DurableDrains;
import io.roster.server.text.ErrorText;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Changes the override of an instance for an operator, on any protocol. Only {@code enabled=true} ends a drain. While
 * the instance is drained, that value is not stored, because it would keep the application from disabling itself later.
 * Thread: any; does not block.
 */
public record OverrideOperations(Registry registry, AuthorizedRegistry commands, DurableDrains drains) {

    /** The server's own metadata keys. Only a {@link SetOverride} removes those that a script has copied from a list. */
    private static final String RESERVED = "roster.";

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** Fails with ABORTED if the edit is based on outdated values. */
    public CompletableFuture<Void> set(Caller caller, OverrideRequest edit) {
        SetOverride command = edit.command();
        commands.authorize(caller, SetOverride.class, command.service());
        return claim(command.service(), command.key()).thenCompose(claim -> {
            DurableDrains.Entry present = entry(command.service(), command.key(), claim);
            if (edit.conflictsWith(valuesOf(present))) {
                throw changed(present);
            }
            boolean undrains = Boolean.TRUE.equals(command.patch().enabled())
                    && !present.drains().isEmpty();
            OverrideRequest meant = undrains ? edit.clearingEnabled() : edit;
            CompletableFuture<Void> added = claim.isPresent() && !hasReservedKey(meant)
                    ? addAndWrite(caller, meant)
                    : write(caller, meant.withValues(meant.patchOf(valuesOf(present))));
            CompletableFuture<Void> written = added.thenCompose(done -> removeMetadata(caller, meant));
            if (!meant.clearsEnabled()) {
                return written;
            }
            return written.thenCompose(done -> storedKeys(command))
                    .thenCompose(keys -> clearEnabled(caller, command.service(), keys)
                            .thenCompose(done -> undrains ? endDrains(caller, command, keys) : DONE));
        });
    }

    /** @param expected the override that the operator has read, or null for any; ABORTED if it has changed */
    CompletableFuture<Void> remove(Caller caller, RemoveOverride command, @Nullable InstanceOverride expected) {
        if (expected == null) {
            return execute(caller, command);
        }
        commands.authorize(caller, RemoveOverride.class, command.service());
        return inEffect(command.service(), command.key()).thenCompose(present -> {
            if (!OverrideFields.of(expected).equals(OverrideFields.of(valuesOf(present)))) {
                throw changed(present);
            }
            return execute(caller, command);
        });
    }

    /** Each spelling of an address may have an override. A registered instance shows which values apply to it. */
    CompletableFuture<DurableDrains.Entry> inEffect(ServiceName service, InstanceKey key) {
        return claim(service, key).thenApply(claim -> entry(service, key, claim));
    }

    private CompletableFuture<Optional<ClaimView>> claim(ServiceName service, InstanceKey key) {
        return registry.claimsAt(service, key.ip(), key.port())
                .thenApply(claims -> claims.stream()
                        .filter(claim -> claim.effective().key().cluster().equals(key.cluster()))
                        .max(Comparator.comparing(claim -> claim.registration().hasSpelling(key.ip()))));
    }

    private DurableDrains.Entry entry(ServiceName service, InstanceKey key, Optional<ClaimView> claim) {
        if (claim.isPresent()) {
            InstanceOverride override = MetadataView.withoutDrains(claim.get().override());
            return new DurableDrains.Entry(service, key, override, claim.get().drains());
        }
        List<InstanceKey> spellings = registry.instanceNames().controlled(service, key);
        DurableDrains.Entry stored =
                drains.entry(service, spellings.isEmpty() || spellings.contains(key) ? key : spellings.get(0));
        return new DurableDrains.Entry(service, key, stored.override(), stored.drains());
    }

    private static InstanceOverride valuesOf(DurableDrains.Entry entry) {
        return Objects.requireNonNullElse(entry.override(), InstanceOverride.NONE);
    }

    private static RegistryException changed(DurableDrains.Entry present) {
        String values = OverrideFields.of(valuesOf(present)).entrySet().stream()
                .map(field -> field.getKey() + '=' + field.getValue())
                .sorted()
                .collect(Collectors.joining(" "));
        return RegistryException.aborted(ErrorText.OVERRIDE_CHANGED.of(values.isEmpty() ? "-" : values));
    }

    private static boolean hasReservedKey(OverrideRequest edit) {
        return edit.added().keySet().stream().anyMatch(key -> key.startsWith(RESERVED));
    }

    /** Added entries are merged when the log is applied. The command follows even if empty: it makes them lasting. */
    private CompletableFuture<Void> addAndWrite(Caller caller, OverrideRequest edit) {
        SetOverride command = edit.command();
        if (edit.added().isEmpty()) {
            return write(caller, command);
        }
        EditMetadata addition =
                new EditMetadata(command.service(), Set.of(command.key()), EditMetadata.Edit.PUT, edit.added());
        return execute(caller, addition).thenCompose(added -> execute(caller, command));
    }

    private CompletableFuture<Void> removeMetadata(Caller caller, OverrideRequest edit) {
        SetOverride command = edit.command();
        Map<String, String> entries = Maps.toMap(edit.removed(), key -> "");
        return entries.isEmpty()
                ? DONE
                : execute(
                        caller,
                        new EditMetadata(command.service(), Set.of(command.key()), EditMetadata.Edit.REMOVE, entries));
    }

    private CompletableFuture<Void> write(Caller caller, SetOverride command) {
        return command.patch().equals(InstanceOverride.NONE) ? DONE : execute(caller, command);
    }

    private CompletableFuture<Void> execute(Caller caller, DurableCommand<?> command) {
        return commands.execute(caller, command).thenRun(() -> {});
    }

    private CompletableFuture<List<InstanceKey>> storedKeys(SetOverride command) {
        return registry.instanceNames()
                .resolve(command)
                .thenApply(spellings -> Lists.transform(spellings, each -> ((SetOverride) each).key()));
    }

    private CompletableFuture<Void> clearEnabled(Caller caller, ServiceName service, List<InstanceKey> keys) {
        return CompletableFuture.allOf(
                keys.stream().map(key -> clearEnabled(caller, service, key)).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> clearEnabled(Caller caller, ServiceName service, InstanceKey key) {
        AttributedOverride stored = drains.override(service, key);
        if (stored.values().enabled() == null) {
            return DONE;
        }
        AttributedOverride next = new AttributedOverride(
                stored.values().withoutEnabled(), stored.origins().without(OverrideFields.ENABLED::equals));
        return execute(caller, new SwapOverride(service, key, stored, next));
    }

    private CompletableFuture<Void> endDrains(Caller caller, SetOverride command, List<InstanceKey> keys) {
        ServiceName service = command.service();
        List<InstanceKey> drained = keys.stream()
                .filter(key ->
                        endsAll(command.patch(), drains.entry(service, key).drains()))
                .toList();
        if (drained.isEmpty()) {
            return DONE;
        }
        String target = AuditTargets.instance(service, command.key());
        DrainCommand end = DrainCommand.about(DrainCommand.Action.END, service, drained, null);
        return drains.execute(end, AuthorizedRegistry.operator(commands.access(), caller))
                .whenComplete((done, failure) ->
                        commands.access().auditOperation(caller, "Undrain", target, AuditLog.outcome(failure)))
                .thenRun(() -> {});
    }

    /** Whether a request ends the drains of a single instance. With the weight 0, it repeats one that keeps it listed. */
    private static boolean endsAll(InstanceOverride request, List<Drain> all) {
        List<Drain> single = all.stream().filter(Drain::isSingle).toList();
        boolean hasNoWeight = Objects.equals(request.weight(), 0.0);
        return !single.isEmpty()
                && single.stream().noneMatch(drain -> drain.isHeld() || (drain.keepsListed() && hasNoWeight));
    }
}
