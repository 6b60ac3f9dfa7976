// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** What all calls of {@code roster.v1} share: its messages, and the one way to define a unary call. */
@NullMarked
package io.roster.server.protocol.roster.call;

import org.jspecify.annotations.NullMarked;
