// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.outcome.RegistryException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Makes a service exist although it may have no instance, or replaces its metadata, selector and protection threshold.
 * Returns the settings that are in force afterwards.
 *
 * @param metadata of the service
 * @param selector see {@link ServiceSettings#selector}
 * @param protectionThreshold 0 to 1
 * @param condition what must be true, or the command is refused
 * @param expectedRevision the revision of the settings that the caller has read, or null to change any; else ABORTED
 */
public record DeclareService(
        ServiceName service,
        Map<String, String> metadata,
        Map<String, String> selector,
        double protectionThreshold,
        Condition condition,
        @Nullable Long expectedRevision)
        implements DurableCommand<ServiceSettings> {

    /** When a service may be declared. */
    public enum Condition {
        ALWAYS,
        /** If it does not exist yet; else FAILED_PRECONDITION. */
        NEW,
        /** If it exists; else NOT_FOUND. */
        EXISTING
    }

    /** Declares a service without a selector, whatever its revision. */
    public DeclareService(
            ServiceName service, Map<String, String> metadata, double protectionThreshold, Condition condition) {
        this(service, metadata, Map.of(), protectionThreshold, condition, null);
    }

    @Override
    public ServiceSettings applyToDurable(DurablePart target) {
        if (condition == Condition.NEW && target.exists()) {
            throw RegistryException.of(
                    RegistryException.Code.FAILED_PRECONDITION, "service " + service + " exists already");
        }
        if (condition == Condition.EXISTING && !target.exists()) {
            throw RegistryException.of(RegistryException.Code.NOT_FOUND, "service " + service + " does not exist");
        }
        target.settings().checkRevision(expectedRevision);
        return target.configure(
                target.settings().declaredWith(metadata, selector).with(protectionThreshold, null));
    }
}
