// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Canary.Condition;
import io.roster.server.config.Application;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListenerSession.End;
import io.roster.server.config.Participant;
import io.roster.server.config.Place;
import io.roster.server.config.Place.Mark;
import io.roster.server.config.Place.Presence;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Failure;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Follows the places of a rollout to their present condition, and records the failures. Serves one check. */
record PlaceChecker(
        Rollout rollout,
        Observation seen,
        Fleet fleet,
        Participants participants,
        Failures failures,
        long elapsedMs,
        boolean isStepRunning,
        long nowMs) {

    /** The places as they are now, without those that have no meaning any more. */
    List<Canary> checkAll(Verdict.Timers timers) {
        List<Canary> canaries = new ArrayList<>();
        Set<Application> released = new LinkedHashSet<>();
        for (Place stored : rollout.progress().places()) {
            Canary canary = check(stored, timers.of(rollout, stored)).orElse(null);
            if (canary != null) {
                canaries.add(canary);
            }
            boolean isNamedNow = canary != null
                    && stored.application().isEmpty()
                    && !stored.has(Mark.STARTING)
                    && !canary.place().application().isEmpty();
            if (isNamedNow || (canary == null && !stored.has(Mark.DISPLACED))) {
                released.add(Application.of(stored));
            }
        }
        canaries.forEach(each -> released.remove(Application.of(each.place())));
        released.forEach(participants::release);
        return canaries;
    }

    /**
     * The place as it is now; empty if it has no meaning any more.
     *
     * @param before the same place at the previous check, or null
     */
    private Optional<Canary> check(Place stored, @Nullable Canary before) {
        if (isOutOfReach(stored)) {
            return Optional.empty();
        }
        Canary canary = stored.isFree() ? Canary.absent(stored, fleet) : follow(stored, before);
        if (canary.place().isFree() && !participants.of(canary.place()).has(Participant.Mark.REACHED)) {
            return Optional.empty();
        }
        if (participants.isGuest(canary.place())) {
            canary = canary.asGuest();
        }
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

    private boolean isOutOfReach(Place place) {
        ListenerIdentity client = place.client();
        return rollout.progress().excludes(client, place.application())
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
            if (departure.had(rollout.revision())) {
                participants.onReached(place);
                new GracefulStops(rollout, fleet, participants, failures)
                        .judge(place, gone, departure.last(), before == null ? 0 : before.heldMs());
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
                place.instance(),
                place.services(),
                next.sessions(),
                nowMs,
                Presence.PRESENT,
                Set.of(Mark.SUCCESSOR, Mark.STARTING, Mark.TESTS_STARTUP));
        return Canary.present(withClient(successor, next), next, fleet, rollout.revision());
    }

    /** A starting client may turn out to have other services than the one that it replaces. */
    private Place withClient(Place place, ClientGroup group) {
        boolean isRegistered = group.hasInstances() && !group.hasOnlyNeighbors(place.services());
        boolean hasStarted = place.has(Mark.STARTING)
                && group.isHealthy()
                && (place.services().isEmpty() || isRegistered);
        List<String> known = hasStarted ? List.of() : place.services();
        boolean isNamedNow = hasStarted || place.application().isEmpty();
        Place next = new Place(
                place.client(),
                place.size(),
                isNamedNow ? group.application().name() : place.application(),
                isRegistered ? group.instance() : place.instance(),
                isRegistered ? group.healthyServices(known) : known,
                group.sessions(),
                place.chosenMs(),
                Presence.PRESENT,
                place.marks());
        if (!next.application().equals(place.application()) && !place.has(Mark.STARTING)) {
            participants.onNamed(place, next);
        }
        if (group.has(rollout.revision())) {
            participants.onReached(next);
        }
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
            failures.addFatal(Failure.of(place, kind, detail));
            return canary;
        }
        failures.add(place, isGone ? missing : place.size(), kind, canary.detail());
        return isGone ? afterItsEnd(place) : canary;
    }
}
