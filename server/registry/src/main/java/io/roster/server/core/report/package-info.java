// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** What the registry reports to operators: its counters, suspended evictions and overrides. */
@NullMarked
package io.roster.server.core.report;

import org.jspecify.annotations.NullMarked;
