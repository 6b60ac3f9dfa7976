// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** A site with servers, proxies and applications, and its scenarios. REFERENCE-DEPLOYMENT.md describes it. */
@NullMarked
package io.roster.it.reference;

import org.jspecify.annotations.NullMarked;
