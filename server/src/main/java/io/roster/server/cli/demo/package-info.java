// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** A throw-away server with a sample shop, whose applications use only the public API. */
@NullMarked
package io.roster.server.cli.demo;

import org.jspecify.annotations.NullMarked;
