// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The protocols of Nacos, for its unmodified clients. */
@NullMarked
package io.roster.server.protocol.nacos;

import org.jspecify.annotations.NullMarked;
