// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Turns the properties {@code roster.*} into clients, and explains a start that fails because of them. Start with
 * {@code RosterProperties} and {@code ClientFactory}.
 */
@NullMarked
package io.roster.spring.internal.setup;

import org.jspecify.annotations.NullMarked;
