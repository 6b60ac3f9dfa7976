// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a command of the log has done to the {@link DurableState}.
 *
 * @param outcome for the request that waits for the command
 * @param services what the registry must show
 */
record Effect(Outcome<@Nullable Object> outcome, Map<ServiceName, ServiceChange> services) {

    /** A change that the registry does not show, for example of a namespace or an account. */
    static Effect at(long revision) {
        return new Effect(Outcome.applied(revision, null), Map.of());
    }

    /** A change of services. Its revision comes from the registry. */
    static Effect of(Map<ServiceName, ServiceChange> services, @Nullable Object value) {
        return new Effect(Outcome.applied(0, value), services);
    }

    static Effect refused(RegistryException refusal) {
        return new Effect(Outcome.refused(refusal), Map.of());
    }
}
