// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The HTTP routes about the server: health, metrics, namespaces and users. */
@NullMarked
package io.roster.server.protocol.nacos.http.server;

import org.jspecify.annotations.NullMarked;
