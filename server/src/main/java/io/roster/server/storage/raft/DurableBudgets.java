// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.core.model.Budget;
import io.roster.server.core.model.RegistryBudgets;
import io.roster.server.core.state.Registry;
import io.roster.server.text.ErrorText;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Charges durable data to its namespace, because it has no owner. A held drain of all namespaces counts for the
 * namespace {@code *}. Thread: any.
 */
public final class DurableBudgets {

    /** Each is compared with every instance that registers. */
    private static final int MAX_HELD = 500;

    private final RegistryBudgets registry;
    private final Budget overrides;
    private final Budget drained;
    private final Budget heldDrains;

    private final ConcurrentMap<String, DurableUsage> stored = new ConcurrentHashMap<>();

    /** What the commands will add that are being written. */
    private final ConcurrentMap<String, DurableUsage> pending = new ConcurrentHashMap<>();

    DurableBudgets(Registry of) {
        long most = (long) of.limits().overrides().count() * of.shards().size();
        double share = of.limits().memory().share();
        this.registry = of.budgets();
        this.overrides = new Budget("max-overrides", most, share, ErrorText.REMOVE_SOME.of());
        this.drained = new Budget("drained instances", most, share, "undrain some, or raise max-overrides");
        this.heldDrains = new Budget("held drains", MAX_HELD, share, "undrain some");
    }

    /** The number of overrides. */
    public Budget overrides() {
        return overrides;
    }

    /** The number of instances with drains of their own. */
    public Budget drained() {
        return drained;
    }

    /** The number of held drains of hosts, zones and applications. */
    public Budget heldDrains() {
        return heldDrains;
    }

    static String owner(String namespace) {
        return Budget.namespace(namespace.isEmpty() ? "*" : namespace);
    }

    /** Counts a change of the stored data. The registry counts the totals of services, instances and their bytes. */
    void countStored(String namespace, DurableUsage more) {
        add(stored, namespace, more);
        registry.services().move("", owner(namespace), more.services());
        registry.charge(owner(namespace), more.instances(), more.bytes());
        countOverridesAndDrains(owner(namespace), more);
    }

    /** Counts what a command will add. Its services and instances stay out of the totals, which operators read. */
    void countPending(String namespace, DurableUsage more) {
        add(pending, namespace, more);
        registry.bytes().count(owner(namespace), more.bytes());
        countOverridesAndDrains(owner(namespace), more);
    }

    DurableUsage stored(String namespace) {
        return stored.getOrDefault(namespace, DurableUsage.NONE);
    }

    DurableUsage pending(String namespace) {
        return pending.getOrDefault(namespace, DurableUsage.NONE);
    }

    private static void add(ConcurrentMap<String, DurableUsage> usages, String namespace, DurableUsage more) {
        usages.compute(namespace, (same, before) -> {
            DurableUsage sum = before == null ? more : before.plus(more);
            return sum.equals(DurableUsage.NONE) ? null : sum;
        });
    }

    private void countOverridesAndDrains(String owner, DurableUsage more) {
        overrides.count(owner, more.overrides());
        drained.count(owner, more.drained());
        heldDrains.count(owner, more.heldDrains());
        registry.heap().count(owner, more.drainBytes());
    }
}
