// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The part of a list that a subscription or a query selects. Equal views share their lists and encodings.
 *
 * @param clusters only these clusters, sorted; empty means all
 * @param healthyOnly only healthy instances, except while the service is protected
 * @param metadata only instances that have all these entries
 * @param prefersMetadata whether the metadata is ignored while no instance with it takes calls
 */
public record View(Set<String> clusters, boolean healthyOnly, Map<String, String> metadata, boolean prefersMetadata) {

    /** The whole list. */
    public static final View ALL = new View(Set.of(), false, Map.of(), false);

    /** The objects that hold one cluster or entry take as much memory as so many characters. */
    private static final int ITEM_CHARS = 40;

    public static View of(Collection<String> clusters, boolean healthyOnly) {
        return clusters.isEmpty() && !healthyOnly
                ? ALL
                : new View(new TreeSet<>(clusters), healthyOnly, Map.of(), false);
    }

    /** The same view with this metadata in place of its own. */
    public View withMetadata(Map<String, String> entries, boolean isPreferred) {
        return entries.isEmpty() && metadata.isEmpty()
                ? this
                : new View(clusters, healthyOnly, Map.copyOf(entries), isPreferred && !entries.isEmpty());
    }

    View withHealthyOnly(boolean isHealthyOnly) {
        return new View(clusters, isHealthyOnly, metadata, prefersMetadata);
    }

    /** What a preferring view falls back to. Any other view is returned as it is. */
    public View withoutPreference() {
        return prefersMetadata ? withMetadata(Map.of(), false) : this;
    }

    public boolean isAll() {
        return clusters.isEmpty() && !healthyOnly && metadata.isEmpty();
    }

    /** The size of its clusters and metadata, in characters; see {@link TableSize#bytesOf}. */
    public int length() {
        int length = 0;
        for (String cluster : clusters) {
            length += ITEM_CHARS + cluster.length();
        }
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            length += ITEM_CHARS + entry.getKey().length() + entry.getValue().length();
        }
        return length;
    }

    /** The metadata for people, as in {@code lane=a, version=v2}. */
    public String metadataText() {
        return new TreeMap<>(metadata).entrySet().stream().map(Object::toString).collect(Collectors.joining(", "));
    }

    boolean selects(String cluster) {
        return clusters.isEmpty() || clusters.contains(cluster);
    }

    /** Tests whether an instance has one of the clusters and all the metadata, whatever its health. */
    public Predicate<Instance> matcher() {
        Predicate<Instance> all = each -> selects(each.key().cluster());
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            String key = entry.getKey();
            String value = entry.getValue();
            all = all.and(each -> value.equals(each.metadata().get(key)));
        }
        return all;
    }

    /** Whether it prefers metadata, and none of these instances with it takes calls. */
    boolean fallsBackIn(List<Instance> instances) {
        return prefersMetadata && instances.stream().noneMatch(matcher().and(Instance::takesCalls));
    }

    /** Whether the view contains an instance that matches. A protected list contains all of them. */
    boolean includes(Instance instance, boolean isProtected) {
        return !healthyOnly || isProtected || instance.isHealthy();
    }
}
