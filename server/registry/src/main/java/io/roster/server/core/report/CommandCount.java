// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.report;

/**
 * How many commands of one kind were executed since the start.
 *
 * @param command the name of the command's class
 */
public record CommandCount(String command, long applied, long refused) {}
