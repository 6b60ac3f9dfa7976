// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Shows for each writing call, route and console form that it changes only what it names. */
@NullMarked
package io.roster.it.writes;

import org.jspecify.annotations.NullMarked;
