// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.RolloutText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request to change configurations, as a value. */
public sealed interface ConfigCommand {

    /** The author and the time of the versions that it adds; null for a batch, and if it brings none. */
    default @Nullable ConfigChange change() {
        return null;
    }

    /**
     * What must be true, or the command is refused with ABORTED.
     *
     * @param revision the revision that must be in force; 0: the configuration must not exist
     * @param md5 the MD5 of the content that must be in force, if the configuration exists
     */
    record Condition(@Nullable Long revision, @Nullable String md5) {

        public static final Condition NONE = new Condition(null, null);

        private static final int MD5_LENGTH = 32;

        /** A longer string is no MD5, so it differs from each content. It would be written to the log. */
        public Condition {
            md5 = md5 != null && md5.length() > MD5_LENGTH ? "?" : md5;
        }
    }

    /**
     * Publishes a content.
     *
     * @param gray the name of a gray version; empty for the one of all clients
     * @param rule the clients of the gray version; null if {@code gray} is empty
     */
    @SuppressWarnings("ArrayRecordComponent") // Contents are never compared by this record.
    record Publish(
            ConfigKey key,
            String gray,
            @Nullable GrayRule rule,
            byte[] content,
            ConfigAttributes.Patch attributes,
            Condition condition,
            ConfigChange change)
            implements ConfigCommand {}

    /**
     * Removes a configuration or one of its gray versions. Has no effect if there is none.
     *
     * @param keepsGray whether the gray versions stay when the configuration is removed. No API asks for that, but a
     *     migration copies each version by itself, and the log may hold such commands.
     */
    record Remove(ConfigKey key, String gray, Condition condition, ConfigChange change, boolean keepsGray)
            implements ConfigCommand {
        public Remove(ConfigKey key, String gray, Condition condition, ConfigChange change) {
            this(key, gray, condition, change, false);
        }
    }

    /** Publishes the content and the attributes of an earlier version again. */
    record Rollback(ConfigKey key, long toRevision, Condition condition, ConfigChange change)
            implements ConfigCommand {}

    /**
     * Starts a rollout; FAILED_PRECONDITION if one is running.
     *
     * @param attributes changes those of the stable version, which may be inherited
     * @param condition applies to the stable version in the namespace of the key
     */
    @SuppressWarnings("ArrayRecordComponent") // Contents are never compared by this record.
    record StartRollout(
            ConfigKey key,
            byte[] content,
            ConfigAttributes.Patch attributes,
            Steps steps,
            Rollout.Criteria criteria,
            Rollout.Progress progress,
            Condition condition,
            ConfigChange change)
            implements ConfigCommand {}

    /**
     * Replaces the progress of a rollout; ABORTED unless it still runs with this revision and serial.
     *
     * @param outcome ends it unless null; a promotion publishes its content for all clients
     */
    record UpdateRollout(
            ConfigKey key, long revision, long serial, Rollout.Progress progress, Rollout.@Nullable Outcome outcome)
            implements ConfigCommand {

        public UpdateRollout(
                ConfigKey key, Rollout seen, Rollout.Progress progress, Rollout.@Nullable Outcome outcome) {
            this(
                    key,
                    seen.revision(),
                    seen.serial(),
                    outcome == null ? progress : progress.withPlaces(List.of()),
                    outcome);
        }

        @Override
        public @Nullable ConfigChange change() {
            return outcome == null ? null : outcome.change();
        }
    }

    /**
     * Gives a starting client a place in the running rollout with this revision. Many may start at once, so this needs
     * no serial.
     *
     * @param from the client whose place it takes; null for a new place in a step of 100 %
     */
    record TakePlace(
            ConfigKey key,
            long revision,
            Place place,
            @Nullable ListenerIdentity from) implements ConfigCommand {

        /** The progress afterwards; ABORTED if the place is not available any more. */
        Rollout.Progress applyTo(Rollout running) {
            List<Place> places = new ArrayList<>();
            boolean isAvailable = from == null && running.step().percent() == 100;
            for (Place each : running.progress().places()) {
                if (each.client().equals(from) && !each.has(Place.Mark.DISPLACED)) {
                    isAvailable = true;
                    if (!each.isFree()) {
                        places.add(each.with(Place.Mark.DISPLACED));
                    }
                } else {
                    places.add(each);
                }
            }
            if (!isAvailable
                    || running.revision() != revision
                    || running.progress().pause() != null
                    || places.stream().anyMatch(each -> each.client().equals(place.client()))) {
                throw RegistryException.aborted(RolloutText.ROLLOUT_CHANGED.of(key));
            }
            places.add(place);
            return running.progress().withPlaces(places);
        }
    }

    /**
     * Converts the rollout of a configuration from the form of {@link ReleasedRollouts}. Its version keeps its revision.
     *
     * @param revision of the rollout that must be running in that form; 0 if none may be
     * @param progress of the running rollout from now on
     */
    record MigrateRollout(ConfigKey key, long revision, Rollout.Progress progress) implements ConfigCommand {

        /** Puts a conversion before a user's command whose gray name would otherwise start or end a rollout. */
        public static ConfigCommand before(ConfigKey key, ConfigCommand command) {
            return looksLikeRollout(command)
                    ? new Batch(List.of(new MigrateRollout(key, 0, Rollout.Progress.NONE), command))
                    : command;
        }

        private static boolean looksLikeRollout(ConfigCommand command) {
            if (command instanceof Batch batch) {
                return batch.commands().stream().anyMatch(MigrateRollout::looksLikeRollout);
            }
            return (command instanceof Publish publish && Steps.isRolloutName(publish.gray()))
                    || (command instanceof Remove remove && Steps.isRolloutName(remove.gray()));
        }
    }

    /**
     * Sets or clears the ownership without a new revision; ABORTED unless the running rollout, or none, is the one
     * that the ownership names. Has no effect if there is no entry.
     */
    record Own(ConfigKey key, @Nullable Ownership ownership, Condition condition) implements ConfigCommand {}

    /** Sets a quota, or removes it if it limits nothing. */
    record SetQuota(ConfigQuota quota) implements ConfigCommand {}

    /** Several commands that take effect together, or not at all. */
    record Batch(List<ConfigCommand> commands) implements ConfigCommand {

        public Batch {
            commands = List.copyOf(commands);
        }
    }
}
