// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

/** A deregistration that the servers of a cluster remember. It ends each registration with this key that is not after it. */
public record Tombstone(ClaimKey claim, int sessionNumber, long stamp) implements ClientAction {}
