// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The interfaces through which other packages follow the changes of lists, claims and service names. */
@NullMarked
package io.roster.server.core.listener;

import org.jspecify.annotations.NullMarked;
