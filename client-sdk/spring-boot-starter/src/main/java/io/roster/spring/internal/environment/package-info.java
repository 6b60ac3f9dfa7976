// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Reads Spring's environment: the names and values of properties, their sources, and the log levels that they set. It
 * depends on no other package of the starter.
 */
@NullMarked
package io.roster.spring.internal.environment;

import org.jspecify.annotations.NullMarked;
