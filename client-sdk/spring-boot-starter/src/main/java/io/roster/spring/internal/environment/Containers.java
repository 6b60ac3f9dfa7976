// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.environment;

import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.CollectionFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.unit.DataSize;

/** Copies and updates the maps and collections of beans. Stateless; thread: any. */
@SuppressWarnings("unchecked") // The entries come from a container of the same type.
public final class Containers {
    private Containers() {}

    public static boolean includes(Class<?> type) {
        return Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type);
    }

    /** Whether one key gives a whole value of this type, which beans can share. */
    public static boolean isSimple(Class<?> type) {
        return BeanUtils.isSimpleProperty(type)
                || TemporalAmount.class.isAssignableFrom(type)
                || type == DataSize.class;
    }

    /** A container that can be changed, of the same class if possible. Returns any other value as it is. */
    public static @Nullable Object copy(@Nullable Object value) {
        if (value == null || !includes(value.getClass())) {
            return value;
        }
        Object copy = newLike(value);
        update(copy, value);
        return copy;
    }

    /** A copy of a container without the keys or elements of another; null if the value is no container. */
    public static @Nullable Object without(@Nullable Object value, @Nullable Object others) {
        if (value == null || !includes(value.getClass())) {
            return null;
        }
        Object rest = copy(value);
        members(rest).removeAll(new HashSet<>(members(others)));
        return rest;
    }

    /** Does nothing unless both are containers. */
    public static void addMissing(@Nullable Object container, @Nullable Object entries) {
        if (container instanceof Map<?, ?> map && entries instanceof Map<?, ?> more) {
            more.forEach(((Map<Object, Object>) map)::putIfAbsent);
        } else if (container instanceof Collection<?> collection) {
            members(without(entries, collection)).forEach(((Collection<Object>) collection)::add);
        }
    }

    /** Gives a container the entries of another. It is emptied in between only if its order requires that. */
    public static void update(Object container, Object entries) {
        if (container instanceof Map<?, ?> map) {
            update((Map<Object, Object>) map, (Map<?, ?>) entries);
        } else if (container instanceof List<?> list) {
            update((List<Object>) list, new ArrayList<>((Collection<?>) entries));
        } else {
            Collection<Object> present = (Collection<Object>) container;
            Collection<?> wanted = (Collection<?>) entries;
            present.retainAll(present instanceof Set ? wanted : List.of());
            present.addAll(wanted);
        }
    }

    private static void update(Map<Object, Object> map, Map<?, ?> wanted) {
        map.putAll(wanted);
        map.keySet().retainAll(wanted.keySet());
        if (map instanceof LinkedHashMap
                && !Arrays.equals(map.keySet().toArray(), wanted.keySet().toArray())) {
            map.clear();
            map.putAll(wanted);
        }
    }

    private static void update(List<Object> list, List<?> wanted) {
        for (int i = 0; i < Math.min(list.size(), wanted.size()); i++) {
            list.set(i, wanted.get(i));
        }
        if (list.size() > wanted.size()) {
            list.subList(wanted.size(), list.size()).clear();
        } else if (list.size() < wanted.size()) {
            list.addAll(wanted.subList(list.size(), wanted.size()));
        }
    }

    private static Collection<?> members(@Nullable Object container) {
        if (container instanceof Map<?, ?> map) {
            return map.keySet();
        }
        return container instanceof Collection<?> collection ? collection : List.of();
    }

    private static Object newLike(Object container) {
        boolean hasComparator = (container instanceof SortedMap<?, ?> map && map.comparator() != null)
                || (container instanceof SortedSet<?> set && set.comparator() != null);
        if (!hasComparator && ClassUtils.hasConstructor(container.getClass())) {
            return BeanUtils.instantiateClass(container.getClass());
        }
        return container instanceof Map
                ? CollectionFactory.createApproximateMap(container, 0)
                : CollectionFactory.createApproximateCollection(container, 0);
    }
}
