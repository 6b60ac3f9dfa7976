// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Shows the server in numbers to monitoring systems. */
@NullMarked
package io.roster.server.admin.metrics;

import org.jspecify.annotations.NullMarked;
