// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.grpc;

import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.roster.client.internal.lookup.Weights;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Chooses a connection at random, as often as its weight says. Immutable. */
final class WeightedPicker extends SubchannelPicker {
    private final List<PickResult> results;

    private final Weights weights;

    /**
     * @param subchannels at least one
     * @param weights of the same connections; more than 0
     */
    WeightedPicker(List<? extends Subchannel> subchannels, double[] weights) {
        results = subchannels.stream().map(PickResult::withSubchannel).toList();
        this.weights = new Weights(weights);
    }

    @Override
    public PickResult pickSubchannel(PickSubchannelArgs call) {
        return results.get(weights.indexAt(ThreadLocalRandom.current().nextLong()));
    }

    @Override
    public String toString() {
        return "roster_weighted" + results;
    }
}
