// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import io.roster.proto.storage.v1.StoredExclusion;
import io.roster.proto.storage.v1.StoredFailure;
import io.roster.proto.storage.v1.StoredIdentity;
import io.roster.proto.storage.v1.StoredOutcome;
import io.roster.proto.storage.v1.StoredParticipant;
import io.roster.proto.storage.v1.StoredPlace;
import io.roster.proto.storage.v1.StoredPlaceTaking;
import io.roster.proto.storage.v1.StoredProgress;
import io.roster.proto.storage.v1.StoredRollout;
import io.roster.proto.storage.v1.StoredRolloutMigration;
import io.roster.proto.storage.v1.StoredRolloutStart;
import io.roster.proto.storage.v1.StoredRolloutUpdate;
import io.roster.proto.storage.v1.StoredSentence;
import io.roster.server.config.Application;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Participant;
import io.roster.server.config.Place;
import io.roster.server.config.Rollout;
import io.roster.server.config.Steps;
import io.roster.server.text.Sentence;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts between rollouts and their stored messages. Stateless; thread: any. */
final class RolloutMapper {

    private RolloutMapper() {}

    static StoredRolloutStart stored(ConfigCommand.StartRollout start) {
        return StoredRolloutStart.newBuilder()
                .setPublish(ConfigMapper.stored(new ConfigCommand.Publish(
                        start.key(), "", null, start.content(), start.attributes(), start.condition(), start.change())))
                .setSteps(start.steps().text())
                .setFailIf(start.criteria().failIf())
                .setDeadlineMs(start.criteria().deadlineMs())
                .setRequireStart(start.criteria().requiresStart())
                .setProgress(stored(start.progress()))
                .build();
    }

    static ConfigCommand command(StoredRolloutStart stored) {
        ConfigCommand.Publish publish = ConfigMapper.publish(stored.getPublish());
        return new ConfigCommand.StartRollout(
                publish.key(),
                publish.content(),
                publish.attributes(),
                steps(stored.getSteps()),
                new Rollout.Criteria(stored.getFailIf(), stored.getDeadlineMs(), stored.getRequireStart()),
                progress(stored.getProgress()),
                publish.condition(),
                publish.change());
    }

    static StoredRolloutUpdate stored(ConfigCommand.UpdateRollout update) {
        StoredRolloutUpdate.Builder stored = StoredRolloutUpdate.newBuilder()
                .setKey(ConfigMapper.stored(update.key()))
                .setRevision(update.revision())
                .setSerial(update.serial())
                .setProgress(stored(update.progress()));
        if (update.outcome() != null) {
            stored.setOutcome(stored(update.outcome()));
        }
        return stored.build();
    }

    static ConfigCommand command(StoredRolloutUpdate stored) {
        return new ConfigCommand.UpdateRollout(
                ConfigMapper.key(stored.getKey()),
                stored.getRevision(),
                stored.getSerial(),
                progress(stored.getProgress()),
                stored.hasOutcome() ? outcome(stored.getOutcome()) : null);
    }

    static StoredPlaceTaking stored(ConfigCommand.TakePlace take) {
        StoredPlaceTaking.Builder stored = StoredPlaceTaking.newBuilder()
                .setKey(ConfigMapper.stored(take.key()))
                .setRevision(take.revision())
                .setPlace(stored(take.place()));
        if (take.from() != null) {
            stored.setFrom(stored(take.from()));
        }
        return stored.build();
    }

    static ConfigCommand command(StoredPlaceTaking stored) {
        return new ConfigCommand.TakePlace(
                ConfigMapper.key(stored.getKey()),
                stored.getRevision(),
                place(stored.getPlace()),
                stored.hasFrom() ? identity(stored.getFrom()) : null);
    }

    static StoredRolloutMigration stored(ConfigCommand.MigrateRollout migrate) {
        return StoredRolloutMigration.newBuilder()
                .setKey(ConfigMapper.stored(migrate.key()))
                .setRevision(migrate.revision())
                .setProgress(stored(migrate.progress()))
                .build();
    }

    static ConfigCommand command(StoredRolloutMigration stored) {
        return new ConfigCommand.MigrateRollout(
                ConfigMapper.key(stored.getKey()), stored.getRevision(), progress(stored.getProgress()));
    }

    static StoredRollout stored(Rollout rollout) {
        StoredRollout.Builder stored = StoredRollout.newBuilder()
                .setVersion(ConfigMapper.stored(rollout.version()))
                .setBaseRevision(rollout.baseRevision())
                .setSteps(rollout.steps().text())
                .setFailIf(rollout.criteria().failIf())
                .setDeadlineMs(rollout.criteria().deadlineMs())
                .setRequireStart(rollout.criteria().requiresStart())
                .setSerial(rollout.serial())
                .setProgress(stored(rollout.progress()));
        if (rollout.outcome() != null) {
            stored.setOutcome(stored(rollout.outcome()));
        }
        return stored.build();
    }

    /** A rollout; throws IllegalArgumentException if it is malformed, or runs with a version that the history lacks. */
    static Rollout rollout(StoredRollout stored, List<ConfigVersion> history) {
        Steps steps = steps(stored.getSteps());
        Rollout.Progress progress = progress(stored.getProgress());
        if (progress.step() < 0 || progress.step() >= steps.all().size()) {
            throw new IllegalArgumentException(
                    "step of a rollout: " + progress.step() + " (expected: one of " + steps.text() + ")");
        }
        return new Rollout(
                stored.hasOutcome()
                        ? ConfigMapper.version(stored.getVersion())
                        : ConfigMapper.inForce(history, stored.getVersion().getRevision()),
                stored.getBaseRevision(),
                steps,
                new Rollout.Criteria(stored.getFailIf(), stored.getDeadlineMs(), stored.getRequireStart()),
                stored.getSerial(),
                progress,
                stored.hasOutcome() ? outcome(stored.getOutcome()) : null);
    }

    private static Steps steps(String text) {
        Steps steps = Steps.ofCanonical(text);
        if (steps == null) {
            throw new IllegalArgumentException("steps of a rollout: " + text + " (expected: shares with their times)");
        }
        return steps;
    }

    private static StoredProgress stored(Rollout.Progress progress) {
        StoredProgress.Builder stored = StoredProgress.newBuilder()
                .setStep(progress.step())
                .setQuota(progress.quota())
                .setStepMs(progress.stepMs())
                .setStops(progress.stops());
        progress.places().forEach(place -> stored.addPlaces(stored(place)));
        progress.participants().forEach(each -> stored.addParticipants(stored(each)));
        for (Rollout.Failure failure : progress.failures()) {
            StoredFailure.Builder each = failure.kind() == Rollout.Failure.Kind.STOPPED_EARLY
                    ? stored.addEarlyStopsBuilder()
                    : stored.addFailuresBuilder();
            each.setClient(stored(failure.client()))
                    .setApplication(failure.application())
                    .setInstance(failure.instance())
                    .setKind(failure.kind().name())
                    .setDetail(failure.detail().text());
            if (!failure.detail().code().isEmpty()) {
                each.setCodedDetail(stored(failure.detail()));
            }
        }
        for (Rollout.Exclusion exclusion : progress.exclusions()) {
            stored.addExclusionsBuilder()
                    .setKind(exclusion.kind().name())
                    .setValue(exclusion.value())
                    .setOfApplication(exclusion.kind() == Rollout.Exclusion.Kind.APP);
        }
        if (progress.pause() != null) {
            stored.setPause(ConfigMapper.stored(progress.pause()));
        }
        return stored.build();
    }

    private static Rollout.Progress progress(StoredProgress stored) {
        return new Rollout.Progress(
                stored.getStep(),
                stored.getQuota(),
                stored.getStepMs(),
                stored.getStops(),
                stored.getPlacesList().stream().map(RolloutMapper::place).toList(),
                stored.getParticipantsList().stream()
                        .map(RolloutMapper::participant)
                        .toList(),
                Stream.concat(stored.getFailuresList().stream(), stored.getEarlyStopsList().stream())
                        .map(RolloutMapper::failure)
                        .toList(),
                stored.getExclusionsList().stream()
                        .map(RolloutMapper::exclusion)
                        .toList(),
                stored.hasPause() ? ConfigMapper.change(stored.getPause()) : null);
    }

    private static StoredPlace stored(Place place) {
        return StoredPlace.newBuilder()
                .setClient(stored(place.client()))
                .setSize(place.size())
                .setApplication(place.application())
                .setInstance(place.instance())
                .addAllServices(place.services())
                .addAllSessions(place.sessions())
                .setChosenMs(place.chosenMs())
                .setPresence(place.presence().name())
                .addAllMarks(place.marks().stream().map(Place.Mark::name).toList())
                .build();
    }

    private static Place place(StoredPlace stored) {
        return new Place(
                identity(stored.getClient()),
                stored.getSize(),
                stored.getApplication(),
                stored.getInstance(),
                stored.getServicesList(),
                stored.getSessionsList(),
                stored.getChosenMs(),
                StoredMapper.constant(Place.Presence.class, stored.getPresence()),
                stored.getMarksList().stream()
                        .map(mark -> StoredMapper.constant(Place.Mark.class, mark))
                        .collect(Collectors.toSet()));
    }

    private static StoredParticipant stored(Participant participant) {
        return StoredParticipant.newBuilder()
                .setNamespace(participant.application().namespace())
                .setName(participant.application().name())
                .setUser(participant.application().user())
                .setRole(participant.role().name())
                .setClients(participant.clients())
                .setFirstRunMs(participant.firstRunMs())
                .addAllMarks(
                        participant.marks().stream().map(Participant.Mark::name).toList())
                .build();
    }

    private static Participant participant(StoredParticipant stored) {
        return new Participant(
                new Application(stored.getNamespace(), stored.getName(), stored.getUser()),
                StoredMapper.constant(Participant.Role.class, stored.getRole()),
                stored.getClients(),
                stored.getFirstRunMs(),
                stored.getMarksList().stream()
                        .map(mark -> StoredMapper.constant(Participant.Mark.class, mark))
                        .collect(Collectors.toSet()));
    }

    private static Rollout.Failure failure(StoredFailure stored) {
        return new Rollout.Failure(
                identity(stored.getClient()),
                stored.getApplication(),
                stored.getInstance(),
                StoredMapper.constant(Rollout.Failure.Kind.class, stored.getKind()),
                sentence(stored.getDetail(), stored.getCodedDetail()));
    }

    private static Rollout.Exclusion exclusion(StoredExclusion stored) {
        return new Rollout.Exclusion(
                StoredMapper.constant(Rollout.Exclusion.Kind.class, stored.getKind()), stored.getValue());
    }

    private static StoredIdentity stored(ListenerIdentity client) {
        return StoredIdentity.newBuilder()
                .setNamespace(client.namespace())
                .setUser(client.user())
                .setApp(client.app())
                .setAddress(client.address())
                .setProcess(client.process())
                .build();
    }

    private static ListenerIdentity identity(StoredIdentity stored) {
        return new ListenerIdentity(
                stored.getNamespace(), stored.getUser(), stored.getApp(), stored.getAddress(), stored.getProcess());
    }

    private static StoredOutcome stored(Rollout.Outcome outcome) {
        StoredOutcome.Builder stored = StoredOutcome.newBuilder()
                .setKind(outcome.kind().name())
                .setText(outcome.text().text())
                .setChange(ConfigMapper.stored(outcome.change()));
        if (!outcome.text().code().isEmpty()) {
            stored.setCodedText(stored(outcome.text()));
        }
        return stored.build();
    }

    private static Rollout.Outcome outcome(StoredOutcome stored) {
        return new Rollout.Outcome(
                StoredMapper.constant(Rollout.Outcome.Kind.class, stored.getKind()),
                sentence(stored.getText(), stored.getCodedText()),
                ConfigMapper.change(stored.getChange()));
    }

    private static StoredSentence.Builder stored(Sentence sentence) {
        StoredSentence.Builder stored = StoredSentence.newBuilder().setCode(sentence.code());
        sentence.arguments().forEach(each -> stored.addArguments(stored(each).setText(each.text())));
        return stored;
    }

    private static Sentence sentence(String english, StoredSentence stored) {
        return new Sentence(
                stored.getCode(),
                stored.getArgumentsList().stream()
                        .map(each -> sentence(each.getText(), each))
                        .toList(),
                english);
    }
}
