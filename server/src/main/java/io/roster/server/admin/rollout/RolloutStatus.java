// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.config.ConfigKey;
import io.roster.server.config.Rollout;
import io.roster.server.text.Sentence;
import java.util.List;

/**
 * A rollout, and what this member saw at its last check. The numbers are 0 when it has ended.
 *
 * @param reason why it has ended, or what it waits for besides the time; may name its chosen and failed clients
 * @param overridden what the chosen clients do not test; empty when it has ended
 * @param listening how many clients listen to the configuration
 * @param delivered how many of them have the new content
 * @param applied how many of these have reported that they use it
 * @param needsRestart how many of these have reported that they need a restart for it
 * @param healthyMs how much of the step has passed
 */
public record RolloutStatus(
        ConfigKey key,
        Rollout rollout,
        Sentence reason,
        List<OverriddenProperty> overridden,
        int listening,
        int delivered,
        int applied,
        int needsRestart,
        long healthyMs) {}
