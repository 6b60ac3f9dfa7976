// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import java.util.function.Predicate;

/** The namespaces that also have consumers in another registry. The migration says which they are. Thread: any. */
public final class MigratingNamespaces {
    private volatile Predicate<String> isMigrating = namespace -> false;

    /** The predicate must not block. */
    public void define(Predicate<String> predicate) {
        isMigrating = predicate;
    }

    public boolean contains(String namespace) {
        return isMigrating.test(namespace);
    }
}
