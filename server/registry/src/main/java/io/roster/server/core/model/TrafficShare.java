// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.text.Host;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An address with its share of calls, for protocols that have whole weights and no clusters.
 *
 * @param instance the first instance at the address, with the weights of all that are there
 * @param weight at least 1
 */
public record TrafficShare(Instance instance, int weight) {

    private record Address(Host host, int port) {}

    /**
     * One share for each address with a weight above 0. Consumers reject an address that comes twice, or use only one of
     * its weights.
     *
     * @param scale the weight of the largest share; the others are in proportion
     */
    public static List<TrafficShare> of(List<Instance> instances, int scale) {
        Map<Address, Instance> merged = new LinkedHashMap<>();
        for (Instance instance : instances) {
            if (instance.weight() > 0) {
                merged.merge(
                        new Address(Host.of(instance.key().ip()), instance.key().port()),
                        instance,
                        (first, next) -> first.withWeight(first.weight() + next.weight()));
            }
        }
        double largest =
                merged.values().stream().mapToDouble(Instance::weight).max().orElse(1);
        return merged.values().stream()
                .map(each -> new TrafficShare(each, (int) Math.max(1, Math.round(each.weight() / largest * scale))))
                .toList();
    }
}
