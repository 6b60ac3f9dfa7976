// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.load;

import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests of a client, one after the other. Called on the client's loop. */
@FunctionalInterface
public interface RequestSequence {

    /** The next request, or null after the last one. */
    byte @Nullable [] next(long nowNs);

    /** Each of these requests once. */
    static RequestSequence of(List<byte[]> requests) {
        Iterator<byte[]> left = requests.iterator();
        return nowNs -> left.hasNext() ? left.next() : null;
    }

    /** The same request again and again until a time on {@link System#nanoTime()}'s clock. */
    static RequestSequence repeat(byte[] request, long untilNs) {
        return nowNs -> nowNs - untilNs < 0 ? request : null;
    }
}
