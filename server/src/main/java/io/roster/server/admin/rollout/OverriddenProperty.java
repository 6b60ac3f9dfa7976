// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.roster.server.config.Application;
import io.roster.server.config.Delivery;
import io.roster.server.config.Participant;
import io.roster.server.config.Rollout.Progress;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A changed property that chosen clients of an application take from another source, and so do not test. It is not
 * stored: clients repeat their reports when they reconnect, so each member finds it again at each check.
 *
 * @param isPartial whether other chosen clients of the application have the content without reporting this property
 */
record OverriddenProperty(Application application, String name, String source, boolean isPartial) {

    /** A warning names only the first few, and those that no client has tested matter most. */
    static final Comparator<OverriddenProperty> UNTESTED_FIRST = Comparator.comparing(OverriddenProperty::isPartial)
            .thenComparing(OverriddenProperty::name)
            .thenComparing(each -> each.application().name())
            .thenComparing(OverriddenProperty::source);

    /** Those that the chosen clients of one application have reported about a revision. */
    static Stream<OverriddenProperty> find(Application application, List<Canary> canaries, long revision) {
        List<Delivery> reports = canaries.stream()
                .map(Canary::seen)
                .filter(Objects::nonNull)
                .flatMap(group -> group.listeners().stream())
                .map(Observation.Listener::delivery)
                .filter(each -> each.revision() == revision && each.state() != Delivery.State.PENDING)
                .toList();
        Multiset<String> clients = HashMultiset.create();
        reports.forEach(each -> clients.addAll(each.overridden().keySet()));
        return reports.stream()
                .flatMap(each -> each.overridden().entrySet().stream())
                .distinct()
                .map(each -> new OverriddenProperty(
                        application, each.getKey(), each.getValue(), clients.count(each.getKey()) < reports.size()));
    }

    /** Those that an outcome may name: only a stored application limits who may read it. */
    static List<OverriddenProperty> among(List<OverriddenProperty> all, List<Participant> participants) {
        Set<Application> stored =
                participants.stream().map(Participant::application).collect(Collectors.toSet());
        return all.stream().filter(each -> stored.contains(each.application())).toList();
    }

    /** Keeps their applications beyond the end of the rollout, because these decide who may read its outcome. */
    static Progress keepApplications(List<OverriddenProperty> all, Progress progress) {
        Set<Application> named =
                all.stream().map(OverriddenProperty::application).collect(Collectors.toSet());
        return progress.withParticipants(progress.participants().stream()
                .map(each -> named.contains(each.application()) ? each.with(Participant.Mark.AWAITED) : each)
                .toList());
    }
}
