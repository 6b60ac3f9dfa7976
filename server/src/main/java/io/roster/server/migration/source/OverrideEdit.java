// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.source;

import com.google.common.collect.Maps;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceOverride;
import java.util.Map;
import java.util.Set;

/**
 * One request that changes a part of an override in Nacos. Nacos does not say which metadata an override has, so
 * replacing all of it would lose an operator's entries, or freeze the registered ones.
 */
public sealed interface OverrideEdit {

    /** The instance as the source will show it, apart from registered metadata that a removal uncovers. */
    Instance applyTo(Instance shown);

    /** An override always has both values. A metadata edit that comes first creates it as enabled, with weight 1. */
    record SetTraffic(boolean isEnabled, double weight) implements OverrideEdit {
        @Override
        public Instance applyTo(Instance shown) {
            return shown.withEnabled(isEnabled).withWeight(weight);
        }
    }

    record PutMetadata(Map<String, String> entries) implements OverrideEdit {
        @Override
        public Instance applyTo(Instance shown) {
            return new InstanceOverride(null, null, entries).applyTo(shown);
        }
    }

    record RemoveMetadata(Set<String> keys) implements OverrideEdit {
        @Override
        public Instance applyTo(Instance shown) {
            return shown.withMetadata(Maps.filterKeys(shown.metadata(), key -> !keys.contains(key)));
        }
    }
}
