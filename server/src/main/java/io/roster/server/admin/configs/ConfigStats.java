// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import java.util.Map;

/**
 * The configurations in numbers.
 *
 * @param count how many exist
 * @param changes how many changes were made on this server since its start
 * @param reads how many contents were read since then
 * @param listened how many configurations the clients of this server listen to together, by protocol
 */
public record ConfigStats(int count, long changes, long reads, Map<String, Long> listened) {}
