// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.namespaces;

import io.roster.server.core.command.DurableCommand.DeclareService.Condition;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Namespace;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request that creates a namespace or changes some of its fields. A field that is null stays as it is.
 *
 * @param parent empty to remove the parent
 * @param condition whether the namespace must be new or exist; one that only has services or configurations exists
 * @param expected the namespace as the client has read it; null for any state
 */
public record NamespaceChange(
        String id,
        @Nullable String name,
        @Nullable String description,
        @Nullable String parent,
        Condition condition,
        @Nullable Namespace expected) {

    /**
     * The command that has this effect on what this server knows. The Raft log rejects it with ABORTED or
     * ALREADY_EXISTS if that knowledge is outdated.
     *
     * @param created null if no operator has created the namespace
     * @param isListed whether it is in the list of namespaces, for example because it has services
     */
    NamespaceCommand.Put on(@Nullable Namespace created, boolean isListed) {
        Namespace present = created == null ? Namespace.plain(id) : created;
        boolean exists = created != null || isListed;
        check(exists ? present : null);
        if (condition == Condition.EXISTING && !exists) {
            // Only the log can tell whether another member has just created it.
            return put(present, Condition.EXISTING, present);
        }
        if (replacesAll()) {
            return put(present, Condition.ALWAYS, null);
        }
        return put(present, created == null ? Condition.NEW : Condition.ALWAYS, created);
    }

    private void check(@Nullable Namespace present) {
        if (condition == Condition.NEW && present != null) {
            throw RegistryException.alreadyExists(ErrorText.EXISTS_ALREADY.of(CommonText.NAMESPACE.of(id)));
        }
        if (expected != null && !expected.equals(present)) {
            throw RegistryException.aborted(ErrorText.CHANGED_SINCE_READ.of(CommonText.NAMESPACE.of(id)));
        }
    }

    /** Whether the result does not depend on the present state. The command itself keeps a parent that is not named. */
    private boolean replacesAll() {
        return name != null && description != null && expected == null && condition != Condition.NEW;
    }

    private NamespaceCommand.Put put(Namespace present, Condition stored, @Nullable Namespace basis) {
        Namespace next = new Namespace(
                id,
                Objects.requireNonNullElse(name, present.name()),
                Objects.requireNonNullElse(description, present.description()),
                Objects.requireNonNullElse(parent, ""));
        return new NamespaceCommand.Put(next, stored, parent != null && parent.isEmpty(), basis);
    }
}
