// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Canary.Condition;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListenerSession.End;
import io.roster.server.config.Place;
import io.roster.server.config.Place.Mark;
import io.roster.server.config.Place.Presence;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Failure;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Follows the places of a rollout to their present condition, and records the failures. Serves one check. */
record PlaceChecker(
        Rollout rollout,
        Observation seen,
        Fleet fleet,
        Failures failures,
        long elapsedMs,
        boolean isStepRunning,
        long nowMs) {

    /**
     * The place as it is now; empty if it has no meaning any more.
     *
     * @param before the same place at the previous check, or null
     */
    Optional<Canary> check(Place stored, @Nullable Canary before) {
        if (isOutOfReach(stored.client())) {
            return Optional.empty();
        }
        Canary canary = stored.isFree() ? Canary.absent(stored, fleet) : follow(stored, before);
        if (before != null && before.place().chosenMs() == canary.place().chosenMs()) {
            boolean isExcused =
                    canary.condition().isExcusable() && !seen.unsettled().isEmpty();
            canary = canary.after(before, elapsedMs, isExcused, isStepRunning);
        }
        if (canary.isOverdue()) {
            canary = fail(canary);
        } else if (canary.heldMs() >= Rules.settlingMs(canary.place(), rollout)) {
            canary = canary.with(canary.place().with(Mark.SETTLED));
        }
        boolean hasReturnedPlace =
                stored.has(Mark.DISPLACED) && (!canary.condition().isDoubt() || canary.isOverdue());
        boolean staysCrowded = canary.condition() == Condition.CROWDED && canary.conditionMs() >= Rules.RETURN_MS;
        return hasReturnedPlace || staysCrowded ? Optional.empty() : Optional.of(canary);
    }

    private boolean isOutOfReach(ListenerIdentity client) {
        return rollout.progress().excludes(client)
                || fleet.isOutOfReach(client)
                || !seen.namespaces().contains(client.namespace());
    }

    private Canary follow(Place place, @Nullable Canary before) {
        ClientGroup group = fleet.find(place.client());
        int missing = place.size() - (group == null ? 0 : group.size());
        if (group != null && missing < 0) {
            // The old connection may not be closed yet. Its ending will tell a crash from a reconnect.
            return Canary.present(place.with(Presence.PRESENT), group, fleet, rollout.revision());
        }
        ClientGroup last = before == null ? null : before.seen();
        Departure departure = Departure.of(place, group, fleet.endingsOf(place.client()))
                .since(place, group, last == null ? 0 : last.sinceMs());
        if (group != null && missing == 0 && !departure.isRestarted()) {
            return Canary.present(withClient(place, group), group, fleet, rollout.revision());
        }
        int gone = Math.max(1, missing);
        boolean isBroken = departure.ended(End.BROKEN, 1);
        if (departure.ended(End.ORDERLY, gone) || (isBroken && last != null && last.isDrained())) {
            failures.countStops(gone);
            boolean isSettled =
                    place.has(Mark.SETTLED) || (before != null && before.heldMs() >= Rules.settlingMs(place, rollout));
            if (!isSettled && departure.had(rollout.revision())) {
                failures.add(place, gone, Failure.Kind.STOPPED_EARLY, RolloutText.CANARY_STOPPED_EARLY.of());
            }
        } else if (departure.isRestarted()) {
            failures.add(place, gone, Failure.Kind.CRASHED, RolloutText.CANARY_CRASHED.of());
        } else {
            return Canary.absent(place.with(presenceWhileAbsent(place, departure)), fleet);
        }
        return afterItsEnd(place);
    }

    /** A member forgets its endings when it restarts; the place remembers. */
    private static Presence presenceWhileAbsent(Place place, Departure departure) {
        if (place.presence() == Presence.BROKEN || departure.ended(End.BROKEN, 1)) {
            return Presence.BROKEN;
        }
        boolean hasOnlyRead = place.sessions().isEmpty() && departure.endings().isEmpty();
        return hasOnlyRead ? place.presence() : Presence.UNKNOWN;
    }

    /** Whatever listens with the same identity has the content already, and succeeds. */
    private Canary afterItsEnd(Place place) {
        ClientGroup next = fleet.find(place.client());
        if (next == null) {
            return Canary.absent(place.with(Presence.STOPPED), fleet);
        }
        Place successor = new Place(
                next.client(),
                next.size(),
                place.application(),
                place.services(),
                next.sessions(),
                nowMs,
                Presence.PRESENT,
                Set.of(Mark.SUCCESSOR, Mark.STARTING, Mark.TESTS_STARTUP));
        return Canary.present(withClient(successor, next), next, fleet, rollout.revision());
    }

    /** A starting client may turn out to have other services than the one that it replaces. */
    private static Place withClient(Place place, ClientGroup group) {
        boolean hasStarted = place.has(Mark.STARTING)
                && group.isHealthy()
                && (place.services().isEmpty() || group.hasInstances());
        boolean isNamedNow = hasStarted || place.application().isEmpty();
        Place next = new Place(
                place.client(),
                place.size(),
                isNamedNow ? group.application().name() : place.application(),
                group.healthyServices(hasStarted ? List.of() : place.services()),
                group.sessions(),
                place.chosenMs(),
                Presence.PRESENT,
                place.marks());
        return hasStarted ? next.without(Mark.STARTING) : next;
    }

    private Canary fail(Canary canary) {
        Place place = canary.place();
        ClientGroup group = fleet.find(place.client());
        int missing = place.size() - (group == null ? 0 : group.size());
        boolean isGone = place.isFree() || missing > 0;
        Failure.Kind kind = isGone ? Failure.Kind.LOST : Failure.Kind.UNHEALTHY;
        Optional<String> emptied = fleet.emptied(place);
        if (emptied.isPresent()) {
            Sentence detail = RolloutText.CANARY_WAS_LAST.of(canary.detail(), emptied.get());
            failures.addFatal(new Failure(place.client(), place.application(), kind, detail));
            return canary;
        }
        failures.add(place, isGone ? missing : place.size(), kind, canary.detail());
        return isGone ? afterItsEnd(place) : canary;
    }
}
