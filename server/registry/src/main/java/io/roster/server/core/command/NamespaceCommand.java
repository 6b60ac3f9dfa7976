// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.core.model.Namespace;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import org.jspecify.annotations.Nullable;

/** A request to change the namespaces, as a value. */
public sealed interface NamespaceCommand permits NamespaceCommand.Put, NamespaceCommand.Remove {

    /** The id of the namespace that the command changes. */
    String id();

    /**
     * Creates a namespace or changes its name and description.
     *
     * @param condition what must be true, or the command is refused
     * @param removesParent whether it inherits no more; otherwise a namespace without a parent keeps the one that it has
     * @param expected the state that the change is based on; null for any
     */
    record Put(
            Namespace namespace,
            DurableCommand.DeclareService.Condition condition,
            boolean removesParent,
            @Nullable Namespace expected)
            implements NamespaceCommand {

        public Put(Namespace namespace, DurableCommand.DeclareService.Condition condition) {
            this(namespace, condition, false, null);
        }

        /**
         * Throws ALREADY_EXISTS, NOT_FOUND or ABORTED unless the command applies.
         *
         * @param present null if no operator has created the namespace
         */
        public void check(@Nullable Namespace present) {
            Sentence subject = CommonText.NAMESPACE.of(id());
            if (condition == DurableCommand.DeclareService.Condition.NEW && present != null) {
                throw RegistryException.alreadyExists(ErrorText.EXISTS_ALREADY.of(subject));
            }
            if (condition == DurableCommand.DeclareService.Condition.EXISTING && present == null) {
                throw RegistryException.notFound(ErrorText.DOES_NOT_EXIST.of(subject));
            }
            if (expected != null && !expected.equals(present)) {
                throw RegistryException.aborted(ErrorText.CHANGED_SINCE_READ.of(subject));
            }
        }

        public Put withoutExpected() {
            return new Put(namespace, condition, removesParent, null);
        }

        @Override
        public String id() {
            return namespace.id();
        }
    }

    /** Removes a namespace; NOT_FOUND if no operator has created it. */
    record Remove(String id) implements NamespaceCommand {}
}
