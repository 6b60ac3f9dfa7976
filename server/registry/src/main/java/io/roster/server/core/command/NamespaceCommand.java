// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.core.model.Namespace;

/** A request to change the namespaces, as a value. */
public sealed interface NamespaceCommand permits NamespaceCommand.Put, NamespaceCommand.Remove {

    /** The id of the namespace that the command changes. */
    String id();

    /**
     * Creates a namespace or changes its name and description.
     *
     * @param condition what must be true, or the command is refused
     * @param removesParent whether it inherits no more; otherwise a namespace without a parent keeps the one that it has
     */
    record Put(Namespace namespace, DurableCommand.DeclareService.Condition condition, boolean removesParent)
            implements NamespaceCommand {

        public Put(Namespace namespace, DurableCommand.DeclareService.Condition condition) {
            this(namespace, condition, false);
        }

        @Override
        public String id() {
            return namespace.id();
        }
    }

    /** Removes a namespace; NOT_FOUND if no operator has created it. */
    record Remove(String id) implements NamespaceCommand {}
}
