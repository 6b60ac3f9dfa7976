// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.EvictionRule.Verdict;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Health;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceOverride;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One registration as operators see it.
 *
 * @param registration the claim
 * @param isNewest whether it is the newest claim of its instance, the one that consumers see
 * @param isTimedOut whether it counts as unhealthy because heartbeats are missing
 * @param isFailing whether the server's health check of it fails
 * @param isHeld whether self-preservation holds its removal back
 * @param isHiddenByVip whether consumers get it only under another name, which is its VIP address
 * @param silenceMs the time since its last heartbeat, or null if its client's stream keeps it alive
 * @param override the override of its instance, or null
 * @param drains the own drains of its instance, and the held ones that match it
 * @param verdict why it stays although its client is missing, or null
 */
public record ClaimView(
        Registration registration,
        boolean isNewest,
        boolean isTimedOut,
        boolean isFailing,
        boolean isHeld,
        boolean isHiddenByVip,
        @Nullable Long silenceMs,
        @Nullable InstanceOverride override,
        List<Drain> drains,
        @Nullable Verdict verdict) {

    public Health health() {
        return Health.of(registration.instance().isHealthy(), isTimedOut, isFailing);
    }

    /** The instance with the effect of missing heartbeats, of its health check, its override and its drains. */
    public Instance effective() {
        return InstanceFacts.effective(registration.instance(), !health().isHealthy(), override, drains);
    }
}
