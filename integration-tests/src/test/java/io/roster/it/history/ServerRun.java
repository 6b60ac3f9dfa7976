// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.history;

/**
 * One run of the server.
 *
 * @param epoch its epoch in lists
 * @param span from its launch to the launch of the next run
 * @param isWarm whether it started with the stored state of the run before
 * @param downNs when it was killed; {@link Span#FOREVER} if it was not
 * @param startupGrace from its launch until it reported the end of startup grace; the whole run if it never did
 */
record ServerRun(long epoch, Span span, boolean isWarm, long downNs, Span startupGrace) {}
