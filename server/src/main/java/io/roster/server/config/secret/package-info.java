// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Sealed values in configurations: their keys, and their decryption on delivery. */
@NullMarked
package io.roster.server.config.secret;

import org.jspecify.annotations.NullMarked;
