// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** What the features for operators share: their context, and the messages of Roster's API. */
@NullMarked
package io.roster.server.admin.api;

import org.jspecify.annotations.NullMarked;
