// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Nacos's HTTP routes about services, instances and clients. */
@NullMarked
package io.roster.server.protocol.nacos.http.naming;

import org.jspecify.annotations.NullMarked;
