// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.internal.lookup.Weights;
import io.roster.client.internal.subscription.LocalView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Applies a view for an application's own implementation of the interfaces, which may be older than these methods. */
final class ViewDefaults {

    private ViewDefaults() {}

    /** @param selected the healthy or the unhealthy instances of all clusters */
    static List<Instance> filter(List<Instance> selected, View view, boolean areHealthy) {
        if (view.healthyOnly() && !areHealthy) {
            return List.of();
        }
        return LocalView.matching(selected, view);
    }

    static Optional<Instance> chooseAtRandom(List<Instance> healthy) {
        if (healthy.isEmpty()) {
            return Optional.empty();
        }
        Weights weights =
                new Weights(healthy.stream().mapToDouble(Instance::weight).toArray());
        return Optional.of(
                healthy.get(weights.indexAt(ThreadLocalRandom.current().nextLong())));
    }
}
