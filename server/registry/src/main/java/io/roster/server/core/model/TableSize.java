// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

/**
 * The size of a table whose entries outlive their subscriptions or instances. Such a table rejects no request and counts
 * toward no {@link Budget}: when it is full, it forgets entries. An entry with long strings takes the room of several.
 *
 * @param entries how many entries with usual strings fit
 * @param objectBytes the memory of an entry without the characters of its strings, by estimate
 */
public record TableSize(int entries, int objectBytes) {
    /** The characters of all strings of a usual entry, at most. */
    private static final int USUAL_CHARS = 200;

    /** What the JVM reports for {@code -Xmx512m} with any garbage collector. */
    private static final double FULL_HEAP_BYTES = 440 << 20;

    /** A table with so many entries, or with {@linkplain #scaled fewer} in a small heap. */
    public static TableSize of(int entries, int objectBytes) {
        return new TableSize(scaled(entries), objectBytes);
    }

    /**
     * The capacity of a table in this JVM: all of it in a heap of 512 MiB, and a twelfth in 128 MiB. It falls faster than
     * the heap, because the idle server takes much of a small one.
     */
    public static int scaled(int capacity) {
        return scaled(capacity, Runtime.getRuntime().maxMemory());
    }

    static int scaled(int capacity, long heapBytes) {
        double part = Math.min(1, heapBytes / FULL_HEAP_BYTES);
        return (int) Math.ceil(capacity * part * part);
    }

    /** The memory of the full table. */
    public long maxBytes() {
        return (long) entries * bytesOf(USUAL_CHARS);
    }

    /** The room that an entry takes whose strings have so many characters. */
    public int bytesOf(int chars) {
        return objectBytes + Character.BYTES * Math.max(USUAL_CHARS, chars);
    }
}
