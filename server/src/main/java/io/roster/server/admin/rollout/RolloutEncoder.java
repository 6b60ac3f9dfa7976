// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.RolloutClient;
import io.roster.proto.v1.RolloutExclusion;
import io.roster.proto.v1.RolloutFailure;
import io.roster.server.admin.api.Sentences;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Place;
import io.roster.server.config.Rollout.Exclusion;
import io.roster.server.config.Rollout.Failure;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Encodes a rollout for one caller.
 *
 * @param isVisible whether the caller may see the clients of a namespace, which may inherit the configuration
 */
record RolloutEncoder(RolloutStatus status, Predicate<String> isVisible) {

    private static final int MAX_CLIENTS = 100;

    /** Without the lists of clients. */
    Rollout.Builder summary() {
        Rollout.Builder message = Rollout.newBuilder()
                .setSteps(status.rollout().steps().text())
                .setFailIf(status.rollout().criteria().failIf())
                .setDeadlineMs(status.rollout().criteria().deadlineMs())
                .setRequireStart(status.rollout().criteria().requiresStart())
                .setRevision(status.rollout().revision());
        Sentences.set(reason(), message::setReason, message::setCodedReason);
        message.getKeyBuilder()
                .setNamespace(status.key().namespace())
                .setGroup(status.key().group())
                .setDataId(status.key().dataId());
        Outcome outcome = status.rollout().outcome();
        if (outcome != null) {
            return message.setState(
                            outcome.kind() == Outcome.Kind.PROMOTED
                                    ? Rollout.State.STATE_FINISHED
                                    : Rollout.State.STATE_WITHDRAWN)
                    .setOutcome(Rollout.Outcome.valueOf("OUTCOME_" + outcome.kind()));
        }
        Sentences.set(untested(), message::setUntested, message::setCodedUntested);
        return message.setState(Rollout.State.STATE_RUNNING)
                .setPercent(status.rollout().step().percent())
                .setStepMs(status.rollout().step().timeMs())
                .setQuota(progress().quota())
                .setPaused(progress().pause() != null)
                .setPrograms(status.listening())
                .setReached(status.delivered())
                .setApplied(status.applied())
                .setNeedsRestart(status.needsRestart())
                .setHealthyMs(status.healthyMs());
    }

    Rollout.Builder details() {
        Rollout.Builder message = summary();
        progress().places().stream()
                .filter(place ->
                        isVisible.test(place.client().namespace()) && progress().reaches(place.client()))
                .limit(MAX_CLIENTS)
                .forEach(place -> message.addChosen(client(place.client(), place.application(), place.instance())));
        List<Failure> failures = progress().failures().stream()
                .filter(failure -> isVisible.test(failure.client().namespace()))
                .distinct()
                .toList();
        for (Failure failure : failures) {
            RolloutFailure.Builder encoded = message.addFailuresBuilder()
                    .setClient(client(failure.client(), failure.application(), failure.instance()))
                    .setKind(RolloutFailure.Kind.valueOf("KIND_" + failure.kind()));
            Sentences.set(failure.detail(), encoded::setDetail, encoded::setCodedDetail);
        }
        for (Exclusion each : progress().exclusions()) {
            RolloutExclusion.Builder exclusion = RolloutExclusion.newBuilder();
            message.addExclusions(
                    switch (each.kind()) {
                        case CLIENT -> exclusion.setClient(each.value());
                        case USER -> exclusion.setUser(each.value());
                        case APP -> exclusion.setApp(each.value());
                    });
        }
        return message;
    }

    /** The full reason may name any chosen or failed client, and their applications. The message for the history names none. */
    private Sentence reason() {
        Stream<ListenerIdentity> clients = Stream.concat(
                progress().places().stream().map(Place::client),
                progress().failures().stream().map(Failure::client));
        Stream<String> namespaces = Stream.concat(
                clients.map(ListenerIdentity::namespace),
                progress().participants().stream()
                        .filter(each -> each.isRemarkable() || each.mustPass())
                        .map(each -> each.application().namespace()));
        if (status.reason().isEmpty() || namespaces.allMatch(isVisible)) {
            return status.reason();
        }
        Outcome outcome = status.rollout().outcome();
        Sentence running =
                progress().pause() == null ? RolloutText.ROLLOUT_WAITING.of() : RolloutText.ROLLOUT_PAUSED.of();
        return RolloutText.DETAILS_HIDDEN.of(
                outcome == null ? running : new RolloutTexts(status.rollout()).withoutNames(outcome));
    }

    private Sentence untested() {
        return status.overridden().stream()
                        .allMatch(each -> isVisible.test(each.application().namespace()))
                ? RolloutTexts.untested(status.overridden())
                : RolloutText.DETAILS_HIDDEN.of(RolloutText.PARTLY_UNTESTED.of());
    }

    private Progress progress() {
        return status.rollout().progress();
    }

    private static RolloutClient.Builder client(ListenerIdentity client, String application, String instance) {
        return RolloutClient.newBuilder()
                .setId(client.id())
                .setNamespace(client.namespace())
                .setUser(client.user())
                .setApp(application)
                .setAddress(client.address())
                .setInstance(instance);
    }
}
