// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import java.util.List;

/**
 * Why consumers get an instance, or why they do not.
 *
 * @param isListed whether the view contains the instance and the given user may read it
 * @param facts all that decides about it, in the order in which the server applies it
 */
public record Explanation(boolean isListed, List<Fact> facts) {

    /**
     * One of the things that decide.
     *
     * @param text a sentence for people
     * @param isReason whether it keeps the instance out of the list
     */
    public record Fact(Topic topic, String text, boolean isReason) {}

    /** What a fact is about. */
    public enum Topic {
        REGISTRATION,
        CLIENT,
        HEALTH,
        OVERRIDE,
        SELF_PRESERVATION,
        VIEW,
        PROTECTION_THRESHOLD,
        PERMISSION,
        DNS,
        SLOW_START,
        ZONE,
        ADDRESS,
        NAMESPACE
    }
}
