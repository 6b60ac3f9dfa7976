// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The example clients in {@code client-sdk/examples}. */
@NullMarked
package io.roster.it.examples;

import org.jspecify.annotations.NullMarked;
