// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.config.ConfigKey;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Rollout.Exclusion;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds likely mistakes in a request about a rollout. Thread: any but an event loop; it waits for the members. */
record RequestWarnings(Observer observer) {

    /** @param isVisible the clients that the caller may see; a warning must not reveal any other */
    List<Sentence> of(ConfigKey key, String query, List<Exclusion> exclusions, Predicate<ListenerIdentity> isVisible) {
        List<Sentence> warnings = new ArrayList<>();
        if (!query.isEmpty() && !Query.hasGuard(query)) {
            warnings.add(RolloutText.QUERY_UNGUARDED.of());
        }
        if (!exclusions.isEmpty()) {
            Set<Exclusion> matching = matching(observer.observe(key).join(), isVisible);
            exclusions.stream()
                    .filter(each -> !matching.contains(each))
                    .forEach(each -> warnings.add(RolloutText.EXCLUDES_NONE.of(typed(each))));
        }
        return warnings;
    }

    /** A client that has just ended counts too, because its exclusion keeps it from failing the rollout. */
    private static Set<Exclusion> matching(Observation seen, Predicate<ListenerIdentity> isVisible) {
        Map<ListenerIdentity, String> applications = new HashMap<>();
        seen.endings()
                .forEach(each -> applications.put(each.client(), each.client().app()));
        for (Observation.Listener each : seen.listeners()) {
            applications.put(
                    each.client(),
                    new ClientGroup(each.client(), List.of(each)).application().name());
        }
        return applications.entrySet().stream()
                .filter(each -> isVisible.test(each.getKey()))
                .flatMap(each -> Stream.of(
                        new Exclusion(Exclusion.Kind.CLIENT, each.getKey().id()),
                        new Exclusion(Exclusion.Kind.USER, each.getKey().user()),
                        new Exclusion(Exclusion.Kind.APP, each.getValue())))
                .collect(Collectors.toSet());
    }

    private static String typed(Exclusion exclusion) {
        return switch (exclusion.kind()) {
            case CLIENT -> exclusion.value();
            case USER -> "user:" + exclusion.value();
            case APP -> "app:" + exclusion.value();
        };
    }
}
