// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import io.roster.client.Instance;
import io.roster.client.View;
import java.util.Collection;
import java.util.List;

/** Applies a view in the client, to a list that no server has filtered as a whole. */
public final class LocalView {

    private LocalView() {}

    /** The instances that have the view's clusters and metadata, whatever their health. */
    public static List<Instance> matching(Collection<Instance> instances, View view) {
        List<Instance> inClusters = instances.stream()
                .filter(each -> view.clusters().isEmpty() || view.clusters().contains(each.cluster()))
                .toList();
        List<Instance> matching = inClusters.stream()
                .filter(each ->
                        each.metadata().entrySet().containsAll(view.metadata().entrySet()))
                .toList();
        boolean takesCalls = matching.stream().anyMatch(each -> each.healthy() && each.weight() > 0);
        return view.prefersMetadata() && !takesCalls ? inClusters : matching;
    }
}
