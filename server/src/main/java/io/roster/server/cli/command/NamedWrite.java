// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.server.cli.command.common.Invocation;
import io.roster.server.text.Suggestion;
import java.util.List;
import java.util.Optional;

/**
 * A write that creates or updates something with a name, such as a namespace.
 *
 * @param before the names of its kind before the write; empty if they could not be read
 */
record NamedWrite(String kind, String name, Optional<List<String>> before) {

    /** Begins the sentence about a write, by whether its subject existed before. */
    static String verb(Optional<Boolean> existed) {
        return existed.map(isKnown -> isKnown ? "Updated" : "Created").orElse("Saved");
    }

    String confirmation() {
        return verb(before.map(names -> names.contains(name))) + ' ' + kind + ' ' + name + '.';
    }

    void warnOfSimilarName(Invocation invocation) {
        before.filter(names -> !names.contains(name))
                .flatMap(names -> Suggestion.nearest(name, names))
                .ifPresent(similar -> invocation.warn(kind + ' ' + name + " is new. Did you mean " + similar + '?'));
    }
}
