// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The services Drains and Diagnosis: takes groups of instances out of traffic, and finds out why calls fail. */
@NullMarked
package io.roster.server.protocol.roster.traffic;

import org.jspecify.annotations.NullMarked;
