// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.collect.Iterables;
import io.roster.server.core.model.Budget;
import io.roster.server.text.Sentence;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * How much memory configurations use without their contents, by estimate. Each version counts for its author. Stateless; thread:
 * any.
 */
final class ConfigMemory {

    private static final long ENTRY = 150;
    private static final long RULE = 200;

    /** With room for a pause, which must be possible when the memory is full. */
    private static final long ROLLOUT = 2_000;

    /** A place or a failure, with its identity. */
    private static final long CLIENT = 400;

    private static final long STRING = 50;

    /** An address or another part of a rule. */
    private static final long PART = 8;

    private static final long CHARACTER = 2;

    private ConfigMemory() {}

    /** Adds an entry to a budget or, with the sign -1, removes it. */
    static void count(ConfigEntry entry, int sign, Budget budget) {
        forEachPart(entry, (author, bytes) -> budget.count(author, sign * bytes));
    }

    private static void forEachPart(ConfigEntry entry, ObjLongConsumer<String> part) {
        List<ConfigVersion> history = entry.history();
        long ofEntry = ENTRY + CHARACTER * entry.key().dataId().length() + of(entry.ownership());
        for (int i = 0; i < history.size(); i++) {
            part.accept(history.get(i).change().account(), HistorySize.memoryOf(history, i) + (i == 0 ? ofEntry : 0));
        }
        for (GrayVersion gray : entry.grays()) {
            part.accept(gray.version().change().account(), of(gray.rule()));
        }
        Rollout rollout = entry.rollout();
        if (rollout != null) {
            part.accept(rollout.version().change().account(), of(rollout));
        }
    }

    /** The memory of an entry. */
    static long of(@Nullable ConfigEntry entry) {
        long[] sum = {0};
        if (entry != null) {
            forEachPart(entry, (author, bytes) -> sum[0] += bytes);
        }
        return sum[0];
    }

    static long of(@Nullable Ownership ownership) {
        return ownership == null ? 0 : of(ownership.owner()) + of(ownership.sha256());
    }

    private static long of(Rollout rollout) {
        Rollout.Outcome outcome = rollout.outcome();
        return of(rollout.progress())
                + CHARACTER * rollout.criteria().failIf().length()
                + (outcome == null
                        ? 0
                        : of(outcome.text())
                                + CHARACTER * rollout.version().attributes().length());
    }

    /** The memory of a running rollout without its version. */
    static long of(Rollout.Progress progress) {
        long bytes = ROLLOUT;
        for (Place place : progress.places()) {
            bytes += of(place);
        }
        for (Participant each : progress.participants()) {
            bytes += CLIENT
                    + of(each.application().name())
                    + of(each.application().user());
        }
        for (Rollout.Failure failure : progress.failures()) {
            bytes += of(failure.client())
                    + of(failure.application())
                    + of(failure.detail())
                    + CHARACTER * failure.instance().length();
        }
        for (Rollout.Exclusion exclusion : progress.exclusions()) {
            bytes += of(exclusion.value());
        }
        return bytes;
    }

    static long of(Place place) {
        long bytes = of(place.client())
                + of(place.application())
                + CHARACTER * place.instance().length();
        for (String each : Iterables.concat(place.services(), place.sessions())) {
            bytes += of(each);
        }
        return bytes;
    }

    private static long of(ListenerIdentity client) {
        return CLIENT + CHARACTER * client.length();
    }

    private static long of(Sentence sentence) {
        return of(sentence.text())
                + sentence.arguments().stream()
                        .mapToLong(each -> of(each.code()) + of(each))
                        .sum();
    }

    private static long of(String string) {
        return STRING + CHARACTER * string.length();
    }

    private static long of(GrayRule rule) {
        long parts =
                1 + rule.expression().chars().filter(letter -> letter == ',').count();
        return RULE + PART * parts + CHARACTER * rule.expression().length();
    }
}
