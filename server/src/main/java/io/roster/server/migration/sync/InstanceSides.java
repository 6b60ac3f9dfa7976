// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.Maps;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.OverrideFields;
import java.util.Map;

/**
 * What both registries have of one ephemeral instance, as {@link OverrideFields}.
 *
 * @param registered its registration here; empty if its client is at the source
 * @param drained the effect of its drains
 * @param shown what the source lists, with the {@link OverrideMark}
 * @param replica what its replica in the source was registered with; empty if the source lists the original
 * @param isMoving whether its client is about to switch to this side
 */
record InstanceSides(
        Map<String, String> registered,
        Map<String, String> drained,
        Map<String, String> shown,
        Map<String, String> replica,
        boolean isMoving) {

    boolean hasOriginalThere() {
        return replica.isEmpty();
    }

    /** The fields of an instance without the marks of replicas and drains. */
    static Map<String, String> fields(Instance instance) {
        return OverrideFields.of(MetadataView.withoutMarks(new InstanceOverride(
                instance.isEnabled(),
                instance.weight(),
                Maps.filterKeys(instance.metadata(), key -> !MigrationMarks.ADDED.contains(key)))));
    }
}
