// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

/**
 * A namespace that an operator has created. Services may also be in namespaces that no operator has created.
 *
 * @param id the value of {@link ServiceName#namespace}
 * @param name the name that people see
 * @param description free text
 * @param parent the id of the namespace from which it inherits, or empty
 */
public record Namespace(String id, String name, String description, String parent) {

    /** A namespace that does not inherit. */
    public Namespace(String id, String name, String description) {
        this(id, name, description, "");
    }

    /** A namespace that no operator has described. */
    public static Namespace plain(String id) {
        return new Namespace(id, id, "");
    }

    public Namespace withParent(String newParent) {
        return new Namespace(id, name, description, newParent);
    }
}
