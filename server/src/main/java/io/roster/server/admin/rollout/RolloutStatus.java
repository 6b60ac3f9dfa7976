// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

/**
 * How far a rollout is. The numbers are 0 when it has ended.
 *
 * @param reason why it has ended, or what it waits for besides the time
 * @param programs how many programs listen to the configuration
 * @param reached how many of them have the new content
 * @param healthyMs for how long these have been healthy
 * @param stepMs for how long they must be
 */
public record RolloutStatus(
        State state, String steps, String reason, int percent, int programs, int reached, long healthyMs, long stepMs) {

    /** Whether it has ended, and how. */
    public enum State {
        RUNNING,
        FINISHED,
        WITHDRAWN
    }
}
