// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.ServiceName;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Goes through the sorted names of services, however many there are. Stateless; thread: any. */
final class ServiceNames {

    private ServiceNames() {}

    /** See {@link Registry#names}. */
    static Iterator<ServiceName> of(
            List<RegistryShard> shards,
            @Nullable String namespace,
            @Nullable String group,
            @Nullable ServiceName after) {
        ServiceName start = after != null
                ? after
                : new ServiceName(Objects.toString(namespace, ""), Objects.toString(group, ""), "");
        // Names are sorted: no later one belongs to the namespace and group.
        return merged(shards.stream()
                        .map(shard ->
                                shard.services().names().tailSet(start, false).iterator())
                        .toList())
                .takeWhile(name -> (namespace == null || name.namespace().equals(namespace))
                        && (group == null || name.group().equals(group)))
                .iterator();
    }

    /** The names of several sorted sources in order, each once. */
    static Stream<ServiceName> merged(List<Iterator<ServiceName>> sources) {
        TreeMap<ServiceName, Iterator<ServiceName>> heads = new TreeMap<>();
        Consumer<Iterator<ServiceName>> advance = rest -> {
            boolean isAdded = false;
            while (!isAdded && rest.hasNext()) {
                isAdded = heads.putIfAbsent(rest.next(), rest) == null;
            }
        };
        sources.forEach(advance);
        return Stream.iterate(heads.pollFirstEntry(), Objects::nonNull, head -> {
                    advance.accept(head.getValue());
                    return heads.pollFirstEntry();
                })
                .map(Map.Entry::getKey);
    }

    static Stream<ServiceName> stream(Iterator<ServiceName> names) {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(names, Spliterator.ORDERED), false);
    }
}
