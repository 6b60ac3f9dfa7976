// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.TimelineEvent;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.core.state.ChangeReason;
import io.roster.server.core.state.ListChange;
import io.roster.server.core.state.ServiceHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Groups the instances that came and went into deployments. Stateless; thread: any. */
final class Deployments {

    /** A rolling update waits for each new instance to start. */
    private static final long MAX_PAUSE_MS = 120_000;

    private static final Set<ChangeReason> LOSSES =
            Set.of(ChangeReason.LOST, ChangeReason.EXPIRED, ChangeReason.CRASHED);

    private Deployments() {}

    /** Drains and overrides are left out: they are operators' actions. */
    static Stream<TimelineEvent> of(ServiceHistory history) {
        List<TimelineEvent.Builder> events = new ArrayList<>();
        TimelineEvent.Deployment.Builder group = null;
        for (ListChange change : history.changes()) {
            if (change.reason() == ChangeReason.OVERRIDDEN || (change.before() == null) == (change.after() == null)) {
                continue;
            }
            if (group == null || group.getSinceMs() - change.atMs() > MAX_PAUSE_MS) {
                TimelineEvent.Builder event = TimelineEvent.newBuilder().setAtMs(change.atMs());
                events.add(event);
                group = event.getDeploymentBuilder().setService(NativeEncoder.ref(history.service()));
            }
            group.setSinceMs(change.atMs());
            if (change.before() == null) {
                group.setAdded(group.getAdded() + 1);
            } else {
                group.setRemoved(group.getRemoved() + 1)
                        .setLost(group.getLost() + (LOSSES.contains(change.reason()) ? 1 : 0));
            }
        }
        if (group != null) {
            group.setPartial(history.isFull());
        }
        return events.stream().map(TimelineEvent.Builder::build);
    }

    /** Of the members' accounts of one deployment, keeps the fullest: a member misses changes while it is down. */
    static Stream<TimelineEvent> distinct(Stream<TimelineEvent> ofAllMembers) {
        ListMultimap<ServiceRef, TimelineEvent> kept = ArrayListMultimap.create();
        ofAllMembers
                .sorted(Comparator.comparingInt(Deployments::size)
                        .thenComparingLong(TimelineEvent::getAtMs)
                        .reversed())
                .forEachOrdered(event -> {
                    List<TimelineEvent> ofService =
                            kept.get(event.getDeployment().getService());
                    if (ofService.stream().allMatch(other -> isAfter(event, other) || isAfter(other, event))) {
                        ofService.add(event);
                    }
                });
        return kept.values().stream();
    }

    private static int size(TimelineEvent event) {
        TimelineEvent.Deployment counts = event.getDeployment();
        return counts.getAdded() + counts.getRemoved() + counts.getLost();
    }

    private static boolean isAfter(TimelineEvent later, TimelineEvent earlier) {
        return later.getDeployment().getSinceMs() - earlier.getAtMs() > MAX_PAUSE_MS;
    }
}
