// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.migration;

import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Terminal;
import java.io.IOException;
import java.util.Objects;

/** Reads the password or token for a source registry. */
final class SourcePassword {
    static final String VARIABLE = "ROSTER_SOURCE_PASSWORD";

    private SourcePassword() {}

    /** Asks at the terminal if a user is named and the variable is not set. */
    static String read(String user, String source) throws IOException {
        String password = System.getenv(VARIABLE);
        if (password != null || user.isEmpty()) {
            return Objects.requireNonNullElse(password, "");
        } else if (!Terminal.isPresent()) {
            throw new CommandException("--source-user needs a password. Set the variable " + VARIABLE
                    + ", or run the command in a terminal");
        }
        return Terminal.password("Password of " + user + " at " + source);
    }
}
