// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigKey;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;

/** What a write has done to a configuration. */
enum WriteEffect {
    CREATED("Created"),
    UPDATED("Updated"),
    UNCHANGED("Unchanged"),
    DELETED("Deleted"),
    /** The write has succeeded, but the version before it could not be read. */
    UNKNOWN("Wrote");

    private static final int MAX_NAMED = 10;

    private final String word;

    WriteEffect(String word) {
        this.word = word;
    }

    /** A sentence with the full name. */
    String of(ConfigKey key) {
        return word + ' ' + ConfigCopy.path(key) + '.';
    }

    /** Prints one line about all configurations with this effect, if there are any. */
    void print(List<ConfigKey> keys, PrintWriter out) {
        if (!keys.isEmpty()) {
            String names = keys.stream().limit(MAX_NAMED).map(ConfigCopy::path).collect(Collectors.joining(", "));
            int more = keys.size() - MAX_NAMED;
            out.println(Table.printable(word + ' ' + names + (more > 0 ? " and " + more + " more." : ".")));
        }
    }
}
