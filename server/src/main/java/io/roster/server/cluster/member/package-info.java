// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** Which servers belong to the cluster. */
@NullMarked
package io.roster.server.cluster.member;

import org.jspecify.annotations.NullMarked;
