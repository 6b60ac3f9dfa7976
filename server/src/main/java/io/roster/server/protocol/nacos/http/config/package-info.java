// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Nacos's HTTP routes about configurations. */
@NullMarked
package io.roster.server.protocol.nacos.http.config;

import org.jspecify.annotations.NullMarked;
