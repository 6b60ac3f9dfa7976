// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.core.model.Budget;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How much memory configurations use without their contents, by estimate. Each version counts for its author. Stateless; thread:
 * any.
 */
final class ConfigMemory {

    private static final long ENTRY = 150;
    private static final long VERSION = 200;

    /** An address or another part of a rule. */
    private static final long PART = 8;

    private static final long CHARACTER = 2;

    private ConfigMemory() {}

    /** Adds an entry to a budget or, with the sign -1, removes it. */
    static void count(@Nullable ConfigEntry entry, int sign, Budget budget) {
        if (entry == null) {
            return;
        }
        List<ConfigVersion> history = entry.history();
        String author = history.get(0).change().author();
        long bytes = ENTRY + CHARACTER * entry.key().dataId().length();
        for (int i = 0; i < history.size(); i++) {
            String next = history.get(i).change().author();
            if (!next.equals(author)) {
                budget.count(author, sign * bytes);
                author = next;
                bytes = 0;
            }
            bytes += of(history, i);
        }
        budget.count(author, sign * bytes);
        for (GrayVersion gray : entry.grays()) {
            budget.count(gray.version().change().author(), sign * of(gray.rule()));
        }
    }

    /** The memory of an entry. */
    static long of(@Nullable ConfigEntry entry) {
        Budget all = Budget.unlimited();
        count(entry, 1, all);
        return all.used();
    }

    /** The memory of a version. It shares its attributes with the version before if they are equal. */
    private static long of(List<ConfigVersion> history, int index) {
        ConfigVersion version = history.get(index);
        boolean isShared = index + 1 < history.size()
                && history.get(index + 1).attributes().equals(version.attributes());
        return VERSION
                + CHARACTER
                        * (version.change().message().length()
                                + (isShared ? 0 : version.attributes().length()));
    }

    private static long of(GrayRule rule) {
        long parts =
                1 + rule.expression().chars().filter(letter -> letter == ',').count();
        return VERSION + PART * parts + CHARACTER * rule.expression().length();
    }
}
