// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import io.roster.server.core.model.Budget;
import io.roster.server.outcome.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Shows how full each budget is, and who uses most of it. Filled while the server starts; afterwards, thread: any. */
public final class BudgetReport {

    /** From this part of a limit on, operators are warned. */
    private static final double NEARLY_FULL = 0.8;

    private final List<Entry> entries = new ArrayList<>();

    /**
     * A budget under its name in the metric.
     *
     * @param capOfOne a further limit of each named user
     * @param isLasting false if one large request can fill it for a moment, which is no problem
     */
    private record Entry(String label, Supplier<Budget> budget, ToLongFunction<String> capOfOne, boolean isLasting) {}

    /** What one user has of a budget, and the most that it may have at present. */
    private record Use(String user, long used, long max) {

        double ratio() {
            return (double) used / Math.max(1, max);
        }
    }

    /** Adds a budget of what stays until a client or an operator removes it. */
    public BudgetReport add(String label, Supplier<Budget> budget) {
        return add(label, budget, user -> Long.MAX_VALUE);
    }

    /** The same with a further limit of each account or namespace. */
    public BudgetReport add(String label, Supplier<Budget> budget, ToLongFunction<String> capOfOne) {
        entries.add(new Entry(label, budget, capOfOne, /* isLasting= */ true));
        return this;
    }

    /** Adds a budget of requests or responses that are under way. It has a metric, but no problem. */
    public BudgetReport addTransient(String label, Budget budget) {
        entries.add(new Entry(label, () -> budget, user -> Long.MAX_VALUE, /* isLasting= */ false));
        return this;
    }

    void addTo(Counters counters) {
        Counters.Row metric = counters.gauge(
                "roster_budget_used_ratio",
                "Used part of a budget: in all, with an empty user, and of the share of its largest user");
        for (Entry entry : entries) {
            Budget budget = entry.budget().get();
            metric.ratio(total(budget).ratio(), "budget", entry.label(), "user", "");
            Use largest = largest(budget, entry.capOfOne());
            if (largest.used() > 0) {
                metric.ratio(largest.ratio(), "budget", entry.label(), "user", largest.user());
            }
        }
    }

    /** One problem for each budget that is nearly full, or whose largest user has nearly used up its share. */
    public Stream<Problem> problems() {
        return entries.stream().filter(Entry::isLasting).flatMap(BudgetReport::problem);
    }

    private static Stream<Problem> problem(Entry entry) {
        Budget budget = entry.budget().get();
        Use total = total(budget);
        Use largest = largest(budget, entry.capOfOne());
        if (Math.max(total.ratio(), largest.ratio()) < NEARLY_FULL) {
            return Stream.empty();
        }
        return Problem.Kind.BUDGET.because("the budget " + entry.label() + " is " + percent(total)
                + " full; its largest user (" + largest.user() + ") has used " + percent(largest) + " of its share");
    }

    private static Use total(Budget budget) {
        return new Use("", budget.used(), budget.max());
    }

    private static Use largest(Budget budget, ToLongFunction<String> capOfOne) {
        Use unnamed = new Use("anonymous or shared", budget.used(""), budget.maxOf(""));
        return budget.byCaller().entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(each -> new Use(
                        each.getKey(),
                        each.getValue(),
                        Math.min(capOfOne.applyAsLong(each.getKey()), budget.maxOf(each.getKey()))))
                .filter(named -> named.ratio() >= unnamed.ratio())
                .orElse(unnamed);
    }

    private static String percent(Use use) {
        return (int) (100 * use.ratio()) + " %";
    }
}
