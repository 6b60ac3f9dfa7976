// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.command.EditableService;
import io.roster.server.core.command.EphemeralCommand;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.RegistryBudgets;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.report.CommandCount;
import io.roster.server.core.report.RegistryStats;
import io.roster.server.core.report.RemovalReason;
import io.roster.server.outcome.RegistryException;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts what all shards hold together. Thread: any; the sums may lag behind a command that is being applied. */
final class RegistryCounters {

    final RegistryBudgets budgets;

    final AtomicLong heldRemovals = new AtomicLong();

    final AtomicLong selfPreservationActivations = new AtomicLong();

    /** How many lists could not be published from their changes. */
    final AtomicLong failures = new AtomicLong();

    /** How many services are held that do not exist: they only have subscribers. */
    final AtomicLong awaited = new AtomicLong();

    /** The estimated memory of the services that only have subscribers; the registry's budget includes it. */
    final AtomicLong awaitedBytes = new AtomicLong();

    /** The part of {@link #awaited} that only has implicit subscribers. */
    final AtomicLong implicit = new AtomicLong();

    /** The same for {@link #awaitedBytes}. */
    final AtomicLong implicitBytes = new AtomicLong();

    /** Registrations that this server's clients have added, and persistent ones. A changed registration is not added. */
    final LongAdder added = new LongAdder();

    /** How many changed lists were published. */
    final LongAdder published = new LongAdder();

    /** How many instances consumers get. */
    final AtomicLong listed = new AtomicLong();

    /** How many of the {@link #listed} instances are healthy. */
    final AtomicLong healthy = new AtomicLong();

    private final Map<RemovalReason, LongAdder> removed = new EnumMap<>(RemovalReason.class);

    private final ConcurrentMap<Class<?>, LongAdder[]> commands = new ConcurrentHashMap<>();

    RegistryCounters(RegistryBudgets budgets) {
        this.budgets = budgets;
        for (RemovalReason reason : RemovalReason.values()) {
            removed.put(reason, new LongAdder());
        }
    }

    /** How many of the {@link #added} registrations were removed, by reason. */
    Map<RemovalReason, Long> removed() {
        Map<RemovalReason, Long> sums = new EnumMap<>(RemovalReason.class);
        removed.forEach((reason, count) -> sums.put(reason, count.sum()));
        return sums;
    }

    void countRemoved(RemovalReason reason) {
        Objects.requireNonNull(removed.get(reason)).increment();
    }

    /** A list was published in place of another one. */
    void countListed(SelectedInstances before, SelectedInstances after) {
        listed.addAndGet(after.total() - before.total());
        healthy.addAndGet(after.healthy() - before.healthy());
    }

    /** Applies a command and counts it. */
    <T extends @Nullable Object> @Nullable T count(EphemeralCommand<T> command, EditableService target) {
        try {
            T value = command.applyTo(target);
            countCommand(command, true);
            return value;
        } catch (RegistryException refusal) {
            countCommand(command, false);
            throw refusal;
        }
    }

    /** A command has ended. */
    void countCommand(RegistryCommand<?> command, boolean isApplied) {
        LongAdder[] counts = commands.get(command.getClass());
        if (counts == null) {
            counts = commands.computeIfAbsent(
                    command.getClass(), type -> new LongAdder[] {new LongAdder(), new LongAdder()});
        }
        counts[isApplied ? 0 : 1].increment();
    }

    /** The commands of each kind, sorted by name. */
    List<CommandCount> commands() {
        return commands.entrySet().stream()
                .map(each -> new CommandCount(
                        each.getKey().getSimpleName(), each.getValue()[0].sum(), each.getValue()[1].sum()))
                .sorted(Comparator.comparing(CommandCount::command))
                .toList();
    }

    /** The registry in numbers. */
    RegistryStats stats(List<RegistryShard> shards, long rejected) {
        return new RegistryStats(
                shards.stream()
                        .mapToLong(shard -> shard.services().names().size())
                        .sum(),
                budgets.services().used(),
                budgets.instances().used(),
                heldRemovals.get(),
                selfPreservationActivations.get(),
                rejected,
                budgets.bytes().used(),
                added.sum(),
                removed(),
                published.sum(),
                listed.get(),
                healthy.get(),
                commands(),
                failures.get()
                        + shards.stream()
                                .mapToLong(shard -> shard.loop().failedTasks())
                                .sum());
    }
}
