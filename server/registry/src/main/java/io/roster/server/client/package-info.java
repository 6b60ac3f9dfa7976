// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Connected clients, what each one has registered, and how they end. */
@NullMarked
package io.roster.server.client;

import org.jspecify.annotations.NullMarked;
