// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.lang.ref.SoftReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache of values that are computed from one immutable object, such as its encodings. Each value is computed once,
 * however many callers need it.
 *
 * <p>Thread: any. Two threads that ask at the same moment may both compute a value; the results are equal. The cache
 * holds at most {@value #MAX_ENTRIES} values; further ones are computed again for each caller. The JVM may drop large
 * values when it runs out of memory; they are computed again when they are needed.
 */
public final class DerivedValues {

    /** Protocols times the revisions that subscribers are at. More would be values that no two subscribers share. */
    static final int MAX_ENTRIES = 32;

    /** Smaller values are kept as long as their object: a soft reference would take as much memory. */
    private static final int LARGE_BYTES = 16 << 10;

    private volatile Object @Nullable [] entries;

    /** The value of a key; computed now if it is not cached. Keys are compared with {@code equals}. */
    public <T> T get(Object key, Supplier<T> compute) {
        return get(key, compute, LARGE_BYTES);
    }

    /** The same for a value that the JVM may drop whatever its size. */
    <T> T getSoftly(Object key, Supplier<T> compute) {
        return get(key, compute, 0);
    }

    @SuppressWarnings("unchecked")
    private <T> T get(Object key, Supplier<T> compute, int softFromBytes) {
        Object[] cached = entries;
        if (cached != null) {
            for (int i = 0; i < cached.length; i += 2) {
                if (cached[i].equals(key)) {
                    Object value = cached[i + 1];
                    if (value instanceof SoftReference<?> large) {
                        value = large.get();
                    }
                    if (value != null) {
                        return (T) value;
                    }
                    break;
                }
            }
        }
        T computed = compute.get();
        int bytes = computed instanceof LargeValue large ? large.bytes() : 0;
        put(key, bytes >= softFromBytes ? new SoftReference<>(computed) : computed);
        return computed;
    }

    private synchronized void put(Object key, Object value) {
        Object[] cached = entries;
        int length = cached == null ? 0 : cached.length;
        int at = 0;
        while (at < length && cached != null && !cached[at].equals(key)) {
            at += 2;
        }
        if (at >= 2 * MAX_ENTRIES) {
            return;
        }
        Object[] changed = new Object[Math.max(length, at + 2)];
        if (cached != null) {
            System.arraycopy(cached, 0, changed, 0, length);
        }
        changed[at] = key;
        changed[at + 1] = value;
        entries = changed;
    }
}
