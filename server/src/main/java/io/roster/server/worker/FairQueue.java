// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.worker;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue whose senders take turns, so that one sender can neither fill it nor delay the others for long. Not
 * thread-safe.
 */
public final class FairQueue<T> {

    private final long maxWeight;
    private final ToLongFunction<T> weigher;

    /** In the order of their turns. None is empty. */
    private final Map<String, Share> bySender = new LinkedHashMap<>();

    private long weight;
    private int size;

    /** @param weigher what an item counts toward the limit; positive, and always the same for one item */
    public FairQueue(long maxWeight, ToLongFunction<T> weigher) {
        this.maxWeight = maxWeight;
        this.weigher = weigher;
    }

    /** Adds an item. Returns those that had to leave the full queue: the latest of the senders with the most weight. */
    public List<T> add(String sender, T item) {
        Share own = bySender.computeIfAbsent(sender, Share::new);
        own.items.add(item);
        count(own, item, 1);
        List<T> removed = new ArrayList<>();
        while (weight > maxWeight) {
            Share largest = own;
            for (Share other : bySender.values()) {
                largest = other.weight > largest.weight ? other : largest;
            }
            T latest = largest.items.removeLast();
            count(largest, latest, -1);
            removed.add(latest);
        }
        return removed;
    }

    /** Removes the item that is next; null if none waits. */
    public @Nullable T poll() {
        if (size == 0) {
            return null;
        }
        Share first = bySender.values().iterator().next();
        bySender.remove(first.sender);
        bySender.put(first.sender, first);
        T next = first.items.remove();
        count(first, next, -1);
        return next;
    }

    public int size() {
        return size;
    }

    private void count(Share share, T item, int sign) {
        long change = sign * weigher.applyAsLong(item);
        share.weight += change;
        weight += change;
        size += sign;
        if (share.items.isEmpty()) {
            bySender.remove(share.sender);
        }
    }

    /** The items of one sender. */
    private final class Share {
        final String sender;
        final Deque<T> items = new ArrayDeque<>();
        long weight;

        Share(String sender) {
            this.sender = sender;
        }
    }
}
