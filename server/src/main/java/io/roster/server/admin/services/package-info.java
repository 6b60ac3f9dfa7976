// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The registrations, overrides and settings of services. */
@NullMarked
package io.roster.server.admin.services;

import org.jspecify.annotations.NullMarked;
