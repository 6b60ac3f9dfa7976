// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.client.PrincipalQuota;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.DurableCommand.SwapOverride;
import io.roster.server.core.command.Requester;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.RegistryBudgets;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks what a command adds against the {@link DurableBudgets} before it is written, so stored data is never affected.
 *
 * <ul>
 *   <li>A namespace gets a share of what the others leave. Only the totals limit a migration, an operator of the whole
 *       server, and a server without authentication.
 *   <li>Writers leave a part of that share to the namespace's operators. What the writer's own account uses counts
 *       toward it, so that one writer cannot fill two shares. {@code --principal-share} caps them too, except when
 *       they disable an instance.
 *   <li>What takes an instance out of traffic may use the {@link ReservedPlaces} if it does not fit.
 *   <li>No limit rejects a drain by an operator of the whole server.
 * </ul>
 *
 * <p>Thread: any; does not block. Checks hold this object's monitor, so each one counts the commands before it.
 */
final class DurableQuota {

    private final DurableStore store;
    private final Registry registry;
    private final DurableBudgets budgets;

    /** The part of each limit that the writers of one namespace may fill. */
    private final double writerShare;

    // Apart, so that a writer cannot keep an operator from draining.
    private final ReservedPlaces forOverrides = new ReservedPlaces();
    private final ReservedPlaces forDrains = new ReservedPlaces();

    DurableQuota(DurableStore store, Registry registry, PrincipalQuota quota) {
        this.store = store;
        this.registry = registry;
        this.budgets = store.budgets();
        this.writerShare = (double) quota.registrations() / registry.limits().instances();
    }

    /**
     * What a command would add to the present data.
     *
     * @param keys the instances that it changes
     * @throws RegistryException the error with which it would fail
     */
    DurableUsage growth(DurableCommand<?> command, List<InstanceKey> keys) {
        ServiceName service = command.service();
        ServiceData copy = store.services().about(service, keys);
        DurableUsage before = copy.usage(service);
        if (copy.isEmpty() && store.services().has(service)) {
            before = new DurableUsage(1, 0, MemoryLimits.of(service), 0, 0, 0, 0);
        }
        var unused = command.applyTo(new ServiceDataEditor(service, copy, registry.limits(), 0));
        return copy.usage(service).growthSince(before);
    }

    /**
     * Writes a command that adds so much.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if there is no room
     */
    <T extends @Nullable Object> CompletableFuture<Outcome<T>> submit(
            DurableCommand<T> command, DurableUsage more, Requester by, long requestKey) {
        CompletableFuture<?> written = admit(command, more, by);
        return whilePending(written, () -> store.submit(command, by.account(), requestKey));
    }

    /**
     * Writes a command that starts a drain.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if there is no room
     */
    CompletableFuture<?> submit(DrainCommand command, Requester by) {
        return whilePending(admit(command, by), () -> store.submit(command, by.account()));
    }

    private static <T> CompletableFuture<T> whilePending(
            CompletableFuture<?> written, Supplier<CompletableFuture<T>> write) {
        return CompletableFuture.completedFuture(write)
                .thenCompose(Supplier::get)
                .whenComplete((result, failure) -> written.complete(null));
    }

    /** Counts a command as pending until the returned future is completed. */
    private synchronized CompletableFuture<?> admit(DurableCommand<?> command, DurableUsage more, Requester by) {
        CompletableFuture<?> written = new CompletableFuture<>();
        ServiceName service = command.service();
        InstanceKey disabled = disabledBy(command);
        try {
            if (by.kind() == Requester.Kind.WRITER) {
                checkWriter(service, by.account(), more, disabled != null);
            } else if (by.kind() == Requester.Kind.SERVER && command instanceof SwapOverride && disabled == null) {
                // A migration and the applications of a server without authentication leave room for operators, too.
                checkLeavesRoom(budgets.overrides(), service, "", more.overrides());
            }
            check(service.namespace(), more, isNew(service, more), by);
        } catch (RegistryException full) {
            if (disabled == null || !takesReservedPlace(service, disabled, more, written)) {
                throw full.retryAfter(0);
            }
        }
        countPending(service.namespace(), more, written);
        return written;
    }

    private static @Nullable InstanceKey disabledBy(DurableCommand<?> command) {
        if (command instanceof SwapOverride swap) {
            return Boolean.FALSE.equals(swap.next().values().enabled()) ? swap.key() : null;
        }
        return command instanceof SetOverride set
                        && Boolean.FALSE.equals(set.patch().enabled())
                ? set.key()
                : null;
    }

    private boolean isNew(ServiceName service, DurableUsage more) {
        return more.services() > 0 && !registry.exists(service);
    }

    private void checkWriter(ServiceName service, String account, DurableUsage more, boolean disables) {
        RegistryBudgets all = registry.budgets();
        String namespace = service.namespace();
        DurableUsage pending = budgets.pending(namespace);
        if (!disables) {
            DurableUsage used = budgets.stored(namespace).plus(pending);
            checkCap("max-services", all.services(), namespace, used.services(), more.services());
            checkCap("max-instances", all.instances(), namespace, used.instances(), more.instances());
            checkCap("max-registry-bytes", all.bytes(), namespace, used.bytes(), more.bytes());
            checkCap("max-overrides", budgets.overrides(), namespace, used.overrides(), more.overrides());
        }
        checkLeavesRoom(all.services(), service, account, isNew(service, more) ? 1 + pending.services() : 0);
        checkLeavesRoom(all.instances(), service, account, more.instances());
        checkLeavesRoom(all.bytes(), service, account, more.bytes());
        checkLeavesRoom(budgets.overrides(), service, "", more.overrides());
    }

    private void checkCap(String limit, Budget budget, String namespace, long used, long more) {
        long most = Math.max(1, (long) (writerShare * budget.max()));
        if (more > 0 && used + more > most) {
            throw RegistryException.exhausted(
                    "the writers' share of " + limit + " in namespace " + namespace,
                    most,
                    "remove some services, overrides or persistent instances, or raise --principal-share");
        }
    }

    private static void checkLeavesRoom(Budget budget, ServiceName service, String account, long more) {
        String owner = DurableBudgets.owner(service.namespace());
        long used = budget.used(owner) + (account.isEmpty() ? 0 : budget.used(account));
        if (more > 0 && used + more > Math.ceil(Budget.MOST * budget.maxOfGroup(used))) {
            throw budget.rejection(owner);
        }
    }

    private void check(String namespace, DurableUsage more, boolean isNewService, Requester by) {
        String owner = by.hasShare() ? DurableBudgets.owner(namespace) : "";
        DurableUsage pending = budgets.pending(namespace);
        budgets.overrides().check(owner, more.overrides());
        registry.budgets()
                .check(
                        owner,
                        isNewService ? 1 + pending.services() : 0,
                        more.instances() > 0 ? more.instances() + pending.instances() : 0,
                        more.bytes());
    }

    private boolean takesReservedPlace(ServiceName service, InstanceKey key, DurableUsage more, Future<?> written) {
        boolean hasInstances = registry.hasKind(service, false) || registry.hasKind(service, true);
        BooleanSupplier isStored =
                () -> !store.services().about(service, List.of(key)).overrides.isEmpty();
        return hasInstances
                && more.bytes() <= ReservedPlaces.MAX_BYTES
                && forOverrides.take(service.namespace(), List.of(isStored), written);
    }

    private synchronized CompletableFuture<?> admit(DrainCommand command, Requester by) {
        CompletableFuture<?> written = new CompletableFuture<>();
        Map<String, DrainGrowth> growths = DrainGrowth.of(command, store);
        try {
            if (by.kind() != Requester.Kind.SERVER_OPERATOR) {
                growths.forEach((namespace, growth) -> {
                    checkDrains(namespace, growth, by, written);
                    countPending(namespace, growth.usage(), written);
                });
            }
        } catch (RegistryException full) {
            written.complete(null);
            throw full.retryAfter(0);
        }
        return written;
    }

    private void checkDrains(String namespace, DrainGrowth growth, Requester by, Future<?> written) {
        String owner = by.hasShare() ? DurableBudgets.owner(namespace) : "";
        try {
            budgets.heldDrains().check(owner, growth.usage().heldDrains());
            budgets.drained().check(owner, growth.usage().drained());
            registry.budgets().heap().check(owner, growth.usage().drainBytes());
        } catch (RegistryException full) {
            if (!forDrains.take(namespace, growth.entries(), written)) {
                throw full;
            }
        }
    }

    private void countPending(String namespace, DurableUsage more, CompletableFuture<?> written) {
        budgets.countPending(namespace, more);
        var unused = written.thenRun(() -> budgets.countPending(namespace, more.negated()));
    }
}
