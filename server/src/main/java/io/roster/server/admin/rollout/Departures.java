// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Observation.Ending;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListenerSession;
import io.roster.server.config.ListenerSession.End;
import io.roster.server.config.Rollout.Presence;
import io.roster.server.config.Rollout.Progress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Interprets the endings of an observation: an orderly stop, a crash, or an outage of the network. Immutable. */
final class Departures {

    /** Connections that break within the same or a neighboring interval have probably one cause. */
    private static final long INTERVAL_MS = 1_000;

    /** By identity without the process; the oldest first. */
    private final Map<ListenerIdentity, List<Ending>> byAddress = new HashMap<>();

    /** For each interval, when the clients whose connections broke were chosen; 0 for those without the content. */
    private final Map<Long, Set<Long>> broken = new HashMap<>();

    private final Set<Application> deployed = new HashSet<>();

    Departures(Observation seen, Progress progress, long revision) {
        Map<ListenerIdentity, Long> chosenMs = new HashMap<>();
        progress.places().forEach(place -> chosenMs.put(place.client(), place.chosenMs()));
        for (Ending ending : seen.endings()) {
            byAddress
                    .computeIfAbsent(ending.client().withoutProcess(), first -> new ArrayList<>())
                    .add(ending);
            if (ending.kind() == End.ORDERLY && ending.delivery().revision() != revision) {
                deployed.add(Application.reportedBy(ending.client()));
            }
            boolean isKnown =
                    chosenMs.containsKey(ending.client()) || ending.delivery().revision() != revision;
            if (ending.kind() == End.BROKEN && isKnown) {
                broken.computeIfAbsent(ending.atMs() / INTERVAL_MS, first -> new HashSet<>())
                        .add(chosenMs.getOrDefault(ending.client(), 0L));
            }
        }
    }

    /** Whether clients of the same application have lately stopped in order, without having the content. */
    boolean isBeingDeployed(ListenerIdentity client) {
        return deployed.contains(Application.reportedBy(client));
    }

    /** Whether an earlier session of a client shows that its process started after a time. */
    boolean startedAfter(ListenerIdentity client, long atMs) {
        return atAddressOf(client).stream()
                .filter(each -> each.client().equals(client))
                .map(Ending::session)
                .anyMatch(session -> !session.isResumed() && session.sinceMs() > atMs);
    }

    /** The latest ending of one of a client's sessions, or null. */
    @Nullable
    Ending last(ListenerIdentity client, List<String> sessions) {
        return atAddressOf(client).stream()
                .filter(each -> sessions.contains(each.session().id()))
                .reduce((older, newer) -> newer)
                .orElse(null);
    }

    private List<Ending> atAddressOf(ListenerIdentity client) {
        return byAddress.getOrDefault(client.withoutProcess(), List.of());
    }

    Presence presenceAfter(@Nullable Ending ending) {
        if (ending == null) {
            return Presence.UNKNOWN;
        }
        return switch (ending.kind()) {
            case ORDERLY -> Presence.STOPPED;
            case BROKEN -> isOutage(ending.atMs()) ? Presence.UNKNOWN : Presence.BROKEN;
            case BY_SERVER -> Presence.UNKNOWN;
        };
    }

    /** The content does not explain why clients that got it in different steps, or never, left at the same time. */
    private boolean isOutage(long atMs) {
        long interval = atMs / INTERVAL_MS;
        return Stream.of(interval - 1, interval, interval + 1)
                        .flatMap(each -> broken.getOrDefault(each, Set.of()).stream())
                        .distinct()
                        .count()
                > 1;
    }

    /**
     * How often a new process has followed a broken connection lately, also between two checks. Only meaningful for a
     * client that is alone at its address.
     *
     * @param present what listens there now
     * @param revisions selects the crashes by the revision that the process had
     */
    int crashes(ListenerIdentity client, @Nullable ClientGroup present, LongPredicate revisions) {
        List<Ending> endings = atAddressOf(client);
        ListenerSession next =
                present == null ? null : present.listeners().get(0).session();
        int crashes = 0;
        for (int index = endings.size() - 1; index >= 0; index--) {
            Ending ending = endings.get(index);
            if (next != null
                    && !next.id().equals(ending.session().id())
                    && isNewProcess(client, next)
                    && revisions.test(ending.delivery().revision())
                    && presenceAfter(ending) == Presence.BROKEN) {
                crashes++;
            }
            next = ending.session();
        }
        return crashes;
    }

    /** Whether a session with a new ID is a new process, and not only a new connection. */
    static boolean isNewProcess(ListenerIdentity client, ListenerSession session) {
        return !client.process().isEmpty() || !session.isResumed();
    }
}
