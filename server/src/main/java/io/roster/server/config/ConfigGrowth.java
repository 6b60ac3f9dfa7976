// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.outcome.RegistryException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * How much more memory a command will need, by the estimate of {@link ConfigMemory}, and for whom it counts.
 *
 * @param bytes negative if it frees some; 0 for a removal and for the end of a rollout, which are always possible
 */
record ConfigGrowth(String author, long bytes) {

    private static final ConfigGrowth NONE = new ConfigGrowth("", 0);

    /** A restore writes a rollout and the history of its configuration as one command. */
    private static final int MAX_ROLLOUT_BYTES = 12 << 20;

    /**
     * The growth by a command; throws RESOURCE_EXHAUSTED if a rollout would be too large.
     *
     * @param counted reduces an entry to the versions that count
     */
    static ConfigGrowth of(
            ConfigState state, ConfigCommand command, HistoryLimits limits, UnaryOperator<ConfigEntry> counted) {
        if (command instanceof ConfigCommand.Batch batch) {
            return batch.commands().stream()
                    .map(each -> of(state, each, limits, counted))
                    .reduce(NONE, ConfigGrowth::plus);
        } else if (command instanceof ConfigCommand.Publish publish) {
            return ofPublish(state, publish, limits, counted);
        } else if (command instanceof ConfigCommand.Rollback rollback) {
            ConfigEntry entry = state.find(rollback.key());
            ConfigVersion former = entry == null ? null : entry.version(rollback.toRevision());
            return former == null
                    ? NONE
                    : ofVersion(
                            state,
                            rollback.key(),
                            null,
                            version("", former.attributes(), rollback.change()),
                            limits,
                            counted);
        } else if (command instanceof ConfigCommand.StartRollout start) {
            ConfigAttributes attributes = state.stableAttributes(start.key()).with(start.attributes());
            return ofVersion(
                            state,
                            start.key(),
                            null,
                            version(start.steps().gray(), attributes, start.change()),
                            limits,
                            counted)
                    .plus(ofProgress(state.find(start.key()), start.progress()));
        } else if (command instanceof ConfigCommand.UpdateRollout update && update.outcome() == null) {
            return ofProgress(state.find(update.key()), update.progress());
        } else if (command instanceof ConfigCommand.TakePlace take) {
            ConfigEntry entry = state.find(take.key());
            Rollout running = entry == null ? null : entry.runningRollout();
            return running == null ? NONE : ofProgress(entry, take.applyTo(running));
        } else if (command instanceof ConfigCommand.MigrateRollout migrate && migrate.revision() != 0) {
            return ofProgress(state.find(migrate.key()), migrate.progress());
        } else if (command instanceof ConfigCommand.Own own) {
            ConfigEntry entry = state.find(own.key());
            return new ConfigGrowth(
                    "", ConfigMemory.of(own.ownership()) - (entry == null ? 0 : ConfigMemory.of(entry.ownership())));
        }
        return NONE;
    }

    private static ConfigGrowth ofPublish(
            ConfigState state,
            ConfigCommand.Publish publish,
            HistoryLimits limits,
            UnaryOperator<ConfigEntry> counted) {
        ConfigVersion present = ConfigEdit.present(state.find(publish.key()), publish.gray());
        ConfigAttributes attributes =
                (present == null ? ConfigAttributes.NONE : present.attributes()).with(publish.attributes());
        Function<ContentDigest, ConfigGrowth> withContent = content -> ofVersion(
                state,
                publish.key(),
                publish.rule(),
                new ConfigVersion(Long.MAX_VALUE, publish.gray(), content, attributes, publish.change()),
                limits,
                counted);
        ConfigGrowth growth = withContent.apply(ContentDigest.NONE);
        // Unchanged content protects no earlier version. It is only hashed if that makes a difference.
        return growth.bytes > 0
                        && present != null
                        && present.digest().length() == publish.content().length
                        && present.digest().matches(publish.content())
                ? withContent.apply(present.digest())
                : growth;
    }

    private ConfigGrowth plus(ConfigGrowth other) {
        return new ConfigGrowth(author.isEmpty() ? other.author : author, bytes + other.bytes);
    }

    private static ConfigVersion version(String gray, ConfigAttributes attributes, ConfigChange change) {
        return new ConfigVersion(Long.MAX_VALUE, gray, ContentDigest.NONE, attributes, change);
    }

    private static ConfigGrowth ofVersion(
            ConfigState state,
            ConfigKey key,
            @Nullable GrayRule rule,
            ConfigVersion version,
            HistoryLimits limits,
            UnaryOperator<ConfigEntry> counted) {
        ConfigEntry present = state.find(key);
        ConfigEntry entry = present == null ? null : counted.apply(present);
        ConfigEntry next =
                ConfigEdit.next(entry == null ? ConfigEntry.empty(key, 0, false) : entry, rule, version, limits);
        long before = entry == null || entry.isGone() ? 0 : ConfigMemory.of(entry);
        return new ConfigGrowth(version.change().account(), ConfigMemory.of(counted.apply(next)) - before);
    }

    private static ConfigGrowth ofProgress(@Nullable ConfigEntry entry, Rollout.Progress next) {
        long bytes = ConfigMemory.of(next);
        if (bytes > MAX_ROLLOUT_BYTES) {
            throw RegistryException.exhausted("bytes of a rollout's clients", MAX_ROLLOUT_BYTES, "promote or abort it");
        }
        Rollout present = entry == null ? null : entry.lastRollout();
        return present == null
                ? new ConfigGrowth("", bytes)
                : new ConfigGrowth(present.version().change().account(), bytes - ConfigMemory.of(present.progress()));
    }
}
