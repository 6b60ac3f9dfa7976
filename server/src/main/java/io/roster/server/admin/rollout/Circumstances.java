// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

/**
 * What a check must know besides the rollout and its clients.
 *
 * @param hasSealedValues whether the new content has any
 * @param nowMs the rising clock, which also gives the times of sessions and endings
 */
record Circumstances(boolean hasSealedValues, long nowMs) {}
