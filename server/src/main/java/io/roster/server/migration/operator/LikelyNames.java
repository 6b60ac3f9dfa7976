// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.operator;

import com.google.common.collect.Streams;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.migration.plan.ClientSelection;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Suggestion;
import io.roster.server.text.Text;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Explains a name that selects nothing, with the one that the operator probably meant. Stateless. */
final class LikelyNames {

    private LikelyNames() {}

    /** Nacos's console shows the name of a namespace more prominently than its ID. */
    static Sentence missingNamespace(String id, Collection<Namespace> all) {
        return with(
                MigrationText.ON_NEITHER_SIDE.of(),
                all.stream()
                        .filter(each -> each.name().equalsIgnoreCase(id))
                        .map(Namespace::id)
                        .findFirst()
                        .or(() -> Suggestion.nearest(
                                id, all.stream().map(Namespace::id).toList())));
    }

    /** Throws NOT_FOUND unless the service is among the migrated ones. */
    static void checkMigrated(ServiceName service, Registry registry, ClientSelection selection) {
        List<ServiceName> all = Streams.stream(registry.names(null, null, null))
                .filter(each -> selection.includes(List.of(each.namespace())))
                .toList();
        if (!all.contains(service)) {
            String name = Suggestion.nearest(
                            service.name(), all.stream().map(ServiceName::name).toList())
                    .orElse(service.name());
            throw RegistryException.notFound(with(
                    MigrationText.SERVICE_NOT_MIGRATED.of(service),
                    all.stream()
                            .filter(each -> each.name().equals(name))
                            .max(Comparator.comparing(each -> each.namespace().equals(service.namespace())))
                            .map(ServiceName::toString)));
        }
    }

    private static Sentence with(Sentence missing, Optional<String> likely) {
        return likely.map(name -> MigrationText.WITH_LIKELY_NAME.of(missing, Text.shown(name)))
                .orElse(missing);
    }
}
