// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.List;
import java.util.Map;

/**
 * The properties of an accepted version whose values an application does not use. Operators see the first ten names of
 * each kind, so never pass values.
 *
 * @param needRestart the properties that take effect only after a restart
 * @param isRestartInherited whether all of these have the same values in the last stable version. A canary rollout
 *     does not wait for such a restart, because it has not caused it
 * @param overridden the properties that this version has changed, but that another source overrides, each with the name
 *     of that source. A canary rollout warns that they were not tested
 */
public record UnusedProperties(List<String> needRestart, boolean isRestartInherited, Map<String, String> overridden) {

    /** The application uses all values. */
    public static final UnusedProperties NONE = new UnusedProperties(List.of(), false, Map.of());

    /** Copies the collections. */
    public UnusedProperties {
        needRestart = List.copyOf(needRestart);
        overridden = Map.copyOf(overridden);
    }
}
