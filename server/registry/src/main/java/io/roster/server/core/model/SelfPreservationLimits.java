// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

/**
 * When self-preservation holds removals back. Only lost instances count: those whose client's stream broke or whose
 * client stopped sending heartbeats.
 *
 * @param share the share of a service's expected instances that may be lost at once; 1 switches self-preservation off
 * @param minInstances smaller services are not protected
 * @param windowMs the time after which lost instances are no longer expected and nothing is held back any more
 */
public record SelfPreservationLimits(double share, int minInstances, long windowMs) {

    public static final SelfPreservationLimits DEFAULT = new SelfPreservationLimits(0.5, 10, 60_000);

    public boolean isOff() {
        return share >= 1;
    }
}
