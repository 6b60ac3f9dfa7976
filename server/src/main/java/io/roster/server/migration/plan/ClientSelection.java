// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.plan;

import io.roster.proto.cluster.v1.MovePlan;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which clients belong to a migration, in both registries, for counting and for redirecting. Immutable.
 *
 * @param only the migrated namespaces; empty for all
 */
public record ClientSelection(List<String> only) {

    public static ClientSelection of(MovePlan plan) {
        return new ClientSelection(plan.getSource().getNamespacesList());
    }

    /** If so, the namespaces of clients need not be read. */
    public boolean isAll() {
        return only.isEmpty();
    }

    /** Whether a client with these namespaces is counted. Null means that they are unknown. */
    public boolean includes(@Nullable Collection<String> namespaces) {
        return isAll() || namespaces == null || namespaces.stream().anyMatch(only::contains);
    }

    /** Why a client that it includes cannot be redirected; empty if it can. */
    public Sentence obstacle(boolean followsRedirects, @Nullable Collection<String> namespaces) {
        if (!followsRedirects) {
            return MigrationText.CLIENT_IGNORES_REDIRECTS.of();
        } else if (isAll()) {
            return Sentence.EMPTY;
        } else if (namespaces == null) {
            return MigrationText.CLIENT_NAMESPACE_UNKNOWN.of();
        }
        return namespaces.stream()
                .filter(each -> !only.contains(each))
                .findFirst()
                .map(each -> MigrationText.CLIENT_USES_OTHER_NAMESPACE.of(Text.shown(each)))
                .orElse(Sentence.EMPTY);
    }
}
