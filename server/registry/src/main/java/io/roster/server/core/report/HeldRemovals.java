// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.report;

import io.roster.server.core.model.ServiceName;

/**
 * The removals that self-preservation holds back in one service.
 *
 * @param expected instances that the service had lately, decreasing over the window
 * @param alive instances whose clients are connected or send heartbeats
 * @param held instances that stay listed although their clients are lost
 * @param replicas those of the held instances that a lost member of the cluster had
 * @param isKept whether an operator has decided to keep them
 */
public record HeldRemovals(ServiceName service, int expected, int alive, int held, int replicas, boolean isKept) {}
