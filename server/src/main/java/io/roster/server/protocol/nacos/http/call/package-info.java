// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** What all routes of Nacos's HTTP APIs share: parameters, pages and errors. */
@NullMarked
package io.roster.server.protocol.nacos.http.call;

import org.jspecify.annotations.NullMarked;
