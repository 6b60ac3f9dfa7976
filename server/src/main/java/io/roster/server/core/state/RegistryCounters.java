// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.command.EditableService;
import io.roster.server.core.command.EphemeralCommand;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.SelectedInstances;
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

    private final AtomicLong services = new AtomicLong();
    private final AtomicLong claims = new AtomicLong();
    private final AtomicLong heldRemovals = new AtomicLong();
    private final AtomicLong selfPreservationActivations = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong awaited = new AtomicLong();
    private final AtomicLong awaitedBytes = new AtomicLong();

    private final LongAdder added = new LongAdder();
    private final LongAdder published = new LongAdder();
    private final AtomicLong listed = new AtomicLong();
    private final AtomicLong healthy = new AtomicLong();
    private final Map<RemovalReason, LongAdder> removed = new EnumMap<>(RemovalReason.class);

    private final ConcurrentMap<Class<?>, LongAdder[]> commands = new ConcurrentHashMap<>();

    RegistryCounters() {
        for (RemovalReason reason : RemovalReason.values()) {
            removed.put(reason, new LongAdder());
        }
    }

    /** Registrations that this server's clients have added, and persistent ones. A changed registration is not added. */
    long added() {
        return added.sum();
    }

    void countAdded() {
        added.increment();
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

    /** How many instances consumers get. */
    long listed() {
        return listed.get();
    }

    /** How many of the {@link #listed} instances are healthy. */
    long healthy() {
        return healthy.get();
    }

    /** A list was published in place of another one. */
    void countListed(SelectedInstances before, SelectedInstances after) {
        listed.addAndGet(after.total() - before.total());
        healthy.addAndGet(after.healthy() - before.healthy());
    }

    /** How many changed lists were published. */
    long published() {
        return published.sum();
    }

    void addPublished(int more) {
        published.add(more);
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

    long services() {
        return services.get();
    }

    void addServices(int more) {
        services.addAndGet(more);
    }

    long claims() {
        return claims.get();
    }

    void addClaims(int more) {
        claims.addAndGet(more);
    }

    /** The estimated memory of all services and registrations. */
    long bytes() {
        return bytes.get();
    }

    void addBytes(long more) {
        bytes.addAndGet(more);
    }

    /** How many services are held that do not exist: they only have subscribers. */
    long awaited() {
        return awaited.get();
    }

    /** The estimated memory of the services that only have subscribers; {@link #bytes} includes it. */
    long awaitedBytes() {
        return awaitedBytes.get();
    }

    void addAwaited(int more, long bytes) {
        awaited.addAndGet(more);
        awaitedBytes.addAndGet(bytes);
    }

    /** How many lists could not be published from their changes. */
    long failures() {
        return failures.get();
    }

    void countFailure() {
        failures.incrementAndGet();
    }

    long heldRemovals() {
        return heldRemovals.get();
    }

    void addHeldRemovals(int more) {
        heldRemovals.addAndGet(more);
    }

    long selfPreservationActivations() {
        return selfPreservationActivations.get();
    }

    void countSelfPreservationActivation() {
        selfPreservationActivations.incrementAndGet();
    }
}
