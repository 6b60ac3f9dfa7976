// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A filter that selects the instances of a service for a lookup, a choice or a subscription. Immutable.
 *
 * <p>The server applies it before zone-aware routing and the protection threshold. With metadata, it needs a server of
 * 0.10 or newer; an older one makes the call fail.
 *
 * @param clusters only instances of these clusters; empty means all. Sorted, without duplicates
 * @param healthyOnly only healthy instances, unless the list {@linkplain InstanceList#isProtected is protected}
 * @param metadata only instances that have all these entries; at most 16, with 1,024 characters in all
 * @param prefersMetadata whether the metadata is ignored while no instance with it is healthy and has a weight above 0
 */
public record View(List<String> clusters, boolean healthyOnly, Map<String, String> metadata, boolean prefersMetadata) {

    /** The unfiltered view: the healthy and unhealthy instances of all clusters. */
    public static final View ALL = new View(List.of(), false);

    /** Creates a view with a copy of the metadata, and a sorted copy of the clusters without duplicates. */
    public View {
        clusters = List.copyOf(new TreeSet<>(clusters));
        metadata = Map.copyOf(metadata);
        prefersMetadata &= !metadata.isEmpty();
    }

    /**
     * Creates a view without metadata.
     *
     * @param clusters only instances of these clusters; empty means all
     * @param healthyOnly only healthy instances, unless the list is protected
     */
    public View(List<String> clusters, boolean healthyOnly) {
        this(clusters, healthyOnly, Map.of(), false);
    }

    /** Returns the view of the healthy instances of all clusters. */
    public static View healthy() {
        return new View(List.of(), true);
    }

    /**
     * Returns the view of the healthy and unhealthy instances of the given clusters. An empty set means all clusters.
     */
    public static View clusters(Set<String> clusters) {
        return new View(List.copyOf(clusters), false);
    }

    /** Returns the view of the healthy and unhealthy instances that have all these entries in their metadata. */
    public static View metadata(Map<String, String> entries) {
        return ALL.withMetadata(entries);
    }

    /**
     * Returns a view like {@link #metadata(Map)} that falls back to all instances while none with these entries is healthy
     * and has a weight above 0. So a canary can start and stop without a failed call.
     */
    public static View preferMetadata(Map<String, String> entries) {
        return ALL.withPreferredMetadata(entries);
    }

    /** Returns a view with the clusters and the health filter of this one that is otherwise {@link #metadata(Map)}. */
    public View withMetadata(Map<String, String> entries) {
        return with(entries, false);
    }

    /** Returns a view with the clusters and the health filter of this one that is otherwise {@link #preferMetadata}. */
    public View withPreferredMetadata(Map<String, String> entries) {
        return with(entries, true);
    }

    private View with(Map<String, String> entries, boolean isPreferred) {
        if (!metadata.isEmpty()) {
            throw new IllegalStateException(this + " has metadata already; pass all entries at once");
        }
        return new View(clusters, healthyOnly, entries, isPreferred);
    }

    /** Each choice looks its view up, and most views have no metadata to iterate over. */
    @Override
    public int hashCode() {
        return 31 * clusters.hashCode()
                + Boolean.hashCode(healthyOnly)
                + (metadata.isEmpty() ? 0 : metadata.hashCode());
    }

    @Override
    public String toString() {
        String entries = (prefersMetadata ? ", preferredMetadata=" : ", metadata=") + new TreeMap<>(metadata);
        return "View[clusters=" + clusters + ", healthyOnly=" + healthyOnly + (metadata.isEmpty() ? "" : entries) + "]";
    }
}
