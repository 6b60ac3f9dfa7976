// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigKey;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;

/** What a command does about the listeners after its change. */
interface DeliveryWait {

    /** Without {@code --wait}. */
    DeliveryWait NONE = (keys, revision, out) -> {};

    /**
     * Waits for the listeners, and prints what they have done.
     *
     * @param revision the last one of the change; a later one has replaced it
     * @throws CommandException unless all listeners have accepted the change
     */
    void await(List<ConfigKey> keys, long revision, PrintWriter out) throws IOException;
}
