// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The service {@code roster.v1.Operator}. */
@NullMarked
package io.roster.server.protocol.roster.operator;

import org.jspecify.annotations.NullMarked;
