// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The calls between members over gRPC: the port, and what they ask each other. */
@NullMarked
package io.roster.server.cluster.ask;

import org.jspecify.annotations.NullMarked;
