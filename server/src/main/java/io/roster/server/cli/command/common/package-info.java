// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What all commands for a running server share: their superclass {@link io.roster.server.cli.command.common.ServerCommand},
 * the connection with its credentials, common options, file and time arguments, and tables. This package knows no
 * single command.
 */
@NullMarked
package io.roster.server.cli.command.common;

import org.jspecify.annotations.NullMarked;
