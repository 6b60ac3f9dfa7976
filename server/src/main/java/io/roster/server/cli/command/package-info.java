// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The commands that inspect and change a running server. They use only the public API, as the console does.
 *
 * <p>{@link io.roster.server.cli.command.ClientCommands} lists every command by its name; help, completion and the reference
 * pages follow from that list. The commands for services, clients, members and access are here. Those for configurations
 * are in {@code config}, and those for a migration in {@code migration}. All build on {@code common}.
 */
@NullMarked
package io.roster.server.cli.command;

import org.jspecify.annotations.NullMarked;
