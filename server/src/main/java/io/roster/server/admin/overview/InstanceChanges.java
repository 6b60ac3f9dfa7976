// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import io.roster.proto.v1.GetTimelineResponse;
import io.roster.proto.v1.TimelineEvent;
import io.roster.proto.v1.TimelineEvent.InstanceChange.Kind;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.core.model.Instance;
import io.roster.server.core.state.ChangeReason;
import io.roster.server.core.state.ListChange;
import io.roster.server.core.state.ServiceHistory;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The changes of health and traffic, which {@link Deployments} leaves out. Stateless; thread: any. */
final class InstanceChanges {

    private InstanceChanges() {}

    static Stream<TimelineEvent> of(ServiceHistory history) {
        return history.changes().stream()
                .filter(change -> kind(change) != Kind.KIND_UNSPECIFIED)
                .map(change -> TimelineEvent.newBuilder()
                        .setAtMs(change.atMs())
                        .setInstance(TimelineEvent.InstanceChange.newBuilder()
                                .setKey(NativeEncoder.key(change.key()))
                                .setKind(kind(change)))
                        .build());
    }

    /** Takes the changes from one member: all see the same ones at slightly different times, unless they were down. */
    static List<TimelineEvent> fullest(Collection<GetTimelineResponse> ofMembers) {
        return ofMembers.stream()
                .map(each -> each.getEventsList().stream()
                        .filter(TimelineEvent::hasInstance)
                        .toList())
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    private static Kind kind(ListChange change) {
        Instance before = change.before();
        Instance after = change.after();
        if (change.reason() == ChangeReason.OVERRIDDEN && isInTraffic(before) != isInTraffic(after)) {
            return isInTraffic(after) ? Kind.KIND_BACK_IN_TRAFFIC : Kind.KIND_OUT_OF_TRAFFIC;
        }
        if (before != null && after != null && before.isHealthy() != after.isHealthy()) {
            return after.isHealthy() ? Kind.KIND_HEALTHY : Kind.KIND_UNHEALTHY;
        }
        return Kind.KIND_UNSPECIFIED;
    }

    private static boolean isInTraffic(@Nullable Instance listed) {
        return listed != null && listed.weight() > 0;
    }
}
