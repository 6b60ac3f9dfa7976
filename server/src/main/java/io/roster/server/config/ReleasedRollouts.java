// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.text.Sentence;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the old form of a rollout: a gray version with a percent rule and the steps in its name. The form has no
 * meaning in an entry that {@link ConfigEntry#isMigrated is migrated}. Other code asks {@link ConfigEntry}.
 *
 * <p>The Raft log is applied with {@link #of}, so its results must never change. Stateless; thread: any.
 */
final class ReleasedRollouts {

    private static final String FINISHED = "finished";
    private static final String STOPPED = "stopped by an operator";
    private static final String SUPERSEDED = "another content was published for all";

    private ReleasedRollouts() {}

    /** The gray version of a rollout that runs in the old form, or null. */
    static @Nullable GrayVersion running(ConfigEntry entry) {
        if (!entry.isMigrated()) {
            for (GrayVersion gray : entry.grays()) {
                if (gray.rule().kind() == GrayRule.Kind.PERCENT && Steps.isRolloutName(gray.name())) {
                    return gray;
                }
            }
        }
        return null;
    }

    /** The running or last rollout in the old form, without places; null if there is none. */
    static @Nullable Rollout of(ConfigEntry entry) {
        GrayVersion gray = running(entry);
        if (gray != null) {
            Steps steps = Objects.requireNonNull(Steps.ofGray(gray.name()));
            // The share can be larger than that of its step.
            int percent = Integer.parseInt(gray.rule().expression());
            int begun = (int) steps.all().stream()
                    .filter(step -> step.percent() <= percent)
                    .count();
            return new Rollout(
                    gray.version(),
                    entry.currentRevision(),
                    steps,
                    Rollout.Criteria.DEFAULT,
                    0,
                    Rollout.Progress.NONE.withStep(Math.max(0, begun - 1), 0),
                    null);
        }
        for (ConfigVersion end : entry.history()) {
            Steps steps = end.isRemoval() ? Steps.ofGray(end.gray()) : null;
            if (steps != null) {
                ConfigVersion version = entry.history().stream()
                        .filter(each ->
                                each.revision() < end.revision() && each.gray().equals(end.gray()))
                        .findFirst()
                        .orElse(end);
                return new Rollout(
                        version,
                        0,
                        steps,
                        Rollout.Criteria.DEFAULT,
                        0,
                        Rollout.Progress.NONE,
                        outcome(entry, version, end));
            }
        }
        return null;
    }

    private static Rollout.Outcome outcome(ConfigEntry entry, ConfigVersion version, ConfigVersion end) {
        String message = end.change().message();
        // Any writer could choose the message, but only a promotion published the content just before.
        ConfigVersion before = entry.version(end.revision() - 1);
        boolean isPublished = version.isRemoval()
                || (before != null && before.gray().isEmpty() && Objects.equals(version.content(), before.content()));
        Rollout.Outcome.Kind kind;
        if (message.startsWith(FINISHED) && isPublished) {
            kind = Rollout.Outcome.Kind.PROMOTED;
        } else if (message.equals(SUPERSEDED)) {
            kind = Rollout.Outcome.Kind.SUPERSEDED;
        } else if (message.equals(STOPPED) || !end.change().address().isEmpty()) {
            kind = Rollout.Outcome.Kind.ABORTED;
        } else {
            kind = Rollout.Outcome.Kind.ROLLED_BACK;
        }
        return new Rollout.Outcome(
                kind, Sentence.of(message.isEmpty() ? "its gray version was removed" : message), end.change());
    }
}
