// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Immutable values: services, instances, lists of instances, limits. */
@NullMarked
package io.roster.server.core.model;

import org.jspecify.annotations.NullMarked;
