// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The local cache: configurations and lists on disk, for a start without a server. */
@NullMarked
package io.roster.client.internal.cache;

import org.jspecify.annotations.NullMarked;
