// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Which services use which configurations, from the present listeners and instances of all members. */
@NullMarked
package io.roster.server.admin.usage;

import org.jspecify.annotations.NullMarked;
