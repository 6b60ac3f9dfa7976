// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.text.Sentence;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Translates rollouts from and to the form of release 0.3: a gray version with a percent rule and the steps in its
 * name. Data of releases up to 0.4 may have that form; a running one is migrated when all members respond. It has no meaning in an entry
 * that {@link ConfigEntry#isMigrated is migrated}.
 *
 * <p>The Raft log is applied with {@link #of}, so its results must never change. Stateless; thread: any.
 */
public final class ReleasedRollouts {

    private static final String PREFIX = "rollout_";
    private static final String FINISHED = "finished";
    private static final String STOPPED = "stopped by an operator";
    private static final String SUPERSEDED = "another content was published for all";

    /** Other gray versions come first. */
    private static final int PRIORITY = -1;

    private ReleasedRollouts() {}

    static String grayName(Steps steps) {
        return PREFIX + steps.text().replace("%", "").replace(',', '_');
    }

    /** The steps in the name of the gray version of a rollout; null for any other name. */
    public static @Nullable Steps stepsIn(String gray) {
        return gray.startsWith(PREFIX)
                ? Steps.ofCanonical(gray.substring(PREFIX.length()).replace('_', ','))
                : null;
    }

    /** Whether a gray version with this name may be taken for a rollout in the released form. */
    public static boolean isRolloutName(String gray) {
        return stepsIn(gray) != null;
    }

    /** A running rollout as the APIs show it. */
    static GrayVersion shown(Rollout running) {
        return new GrayVersion(running.version().gray(), rule(running.step()), running.version());
    }

    private static GrayRule rule(Steps.Step step) {
        return new GrayRule(GrayRule.Kind.PERCENT, Integer.toString(step.percent()), PRIORITY);
    }

    /** The gray version of a rollout that runs in the released form, or null. */
    public static @Nullable GrayVersion running(@Nullable ConfigEntry entry) {
        if (entry != null && !entry.isMigrated()) {
            for (GrayVersion gray : entry.grays()) {
                if (gray.rule().kind() == GrayRule.Kind.PERCENT && stepsIn(gray.name()) != null) {
                    return gray;
                }
            }
        }
        return null;
    }

    /** The share of a running rollout. It can be larger than that of its step. */
    public static int percent(GrayVersion running) {
        return Integer.parseInt(running.rule().expression());
    }

    /** The running or last rollout in the released form, without places; null if there is none. */
    static @Nullable Rollout of(ConfigEntry entry) {
        GrayVersion gray = running(entry);
        if (gray != null) {
            Steps steps = Objects.requireNonNull(stepsIn(gray.name()));
            int begun = (int) steps.all().stream()
                    .filter(step -> step.percent() <= percent(gray))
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
            Steps steps = end.isRemoval() ? stepsIn(end.gray()) : null;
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

    /** An operator's abort of a rollout that is not migrated yet. */
    public static ConfigCommand abort(ConfigEntry entry, GrayVersion running, ConfigChange by) {
        return removal(entry, running, by, STOPPED);
    }

    /** An operator's promotion of a rollout that is not migrated yet. */
    public static ConfigCommand promote(ConfigEntry entry, GrayVersion running, byte[] content, ConfigChange by) {
        ConfigVersion version = running.version();
        return new ConfigCommand.Batch(List.of(
                new ConfigCommand.Publish(
                        entry.key(),
                        "",
                        null,
                        content,
                        version.attributes().asPatch(),
                        new ConfigCommand.Condition(entry.currentRevision(), null),
                        new ConfigChange(
                                version.change().author(), "", version.change().message(), by.atMs())),
                removal(entry, running, by, FINISHED + " by an operator")));
    }

    private static ConfigCommand removal(ConfigEntry entry, GrayVersion running, ConfigChange by, String message) {
        return new ConfigCommand.Remove(
                entry.key(),
                running.name(),
                new ConfigCommand.Condition(running.version().revision(), null),
                new ConfigChange(by.author(), by.address(), message, by.atMs()));
    }

    /**
     * A user's command in a form that neither starts nor ends a rollout. If its gray name looks like that of one, the
     * entry is migrated first.
     */
    public static ConfigCommand plain(ConfigKey key, ConfigCommand command) {
        String gray = command instanceof ConfigCommand.Publish publish
                ? publish.gray()
                : command instanceof ConfigCommand.Remove remove ? remove.gray() : "";
        return !isRolloutName(gray)
                ? command
                : new ConfigCommand.Batch(
                        List.of(new ConfigCommand.MigrateRollout(key, 0, Rollout.Progress.NONE), command));
    }
}
