// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

/**
 * A login that its user has ended. Times are milliseconds since 1970.
 *
 * @param login the ID that all tokens of the login have
 * @param untilMs when the last of these tokens has expired
 */
public record Logout(String login, String user, long atMs, long untilMs) {}
