// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.outcome.RegistryException;
import java.util.Map;

/**
 * The settings of one cluster of a service. Immutable.
 *
 * @param checkPort the port that health checks use, unless they use the port of each instance
 * @param isInstancePortChecked whether health checks use the port of each instance
 * @param checker the health check as operators have set it: its {@code type} and the parameters of that type
 * @param metadata free properties
 */
public record ClusterSettings(
        int checkPort, boolean isInstancePortChecked, Map<String, String> checker, Map<String, String> metadata) {

    /** The settings of a cluster that operators have not changed. */
    public static final ClusterSettings DEFAULT = new ClusterSettings(80, true, Map.of("type", "TCP"), Map.of());

    public ClusterSettings {
        checker = Map.copyOf(checker);
        metadata = Map.copyOf(metadata);
    }

    /**
     * The health check of this cluster's persistent instances.
     *
     * @throws RegistryException INVALID_ARGUMENT if its checker is not valid
     */
    public HealthCheck check() {
        return new HealthCheckParser("healthChecker").ofNacos(checker, isInstancePortChecked ? 0 : checkPort);
    }
}
