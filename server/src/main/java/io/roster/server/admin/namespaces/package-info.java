// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Creates, changes and removes namespaces. */
@NullMarked
package io.roster.server.admin.namespaces;

import org.jspecify.annotations.NullMarked;
