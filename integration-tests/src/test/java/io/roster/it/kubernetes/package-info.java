// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/** The Helm chart against a real Kubernetes control plane, with real servers as its pods. */
@NullMarked
package io.roster.it.kubernetes;

import org.jspecify.annotations.NullMarked;
