// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.GetServerRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;

/** Rejects a partial change of a user or namespace if the server runs 0.9, which empties omitted fields. Stateless. */
final class PartialChanges {

    private PartialChanges() {}

    /**
     * Fails if the server would empty what the request omits.
     *
     * @param omitted what would be lost, such as "the description of namespace test"
     * @param options those that make the request complete
     */
    static void checkSupported(Connection server, String omitted, String options) {
        String version = server.operator()
                .getServer(GetServerRequest.getDefaultInstance())
                .getVersion();
        if (version.startsWith("0.9.")) {
            throw new CommandException("Nothing was changed: the server runs Roster " + version
                    + ", which would remove " + omitted + ". Add " + options + ", or upgrade the server.");
        }
    }
}
