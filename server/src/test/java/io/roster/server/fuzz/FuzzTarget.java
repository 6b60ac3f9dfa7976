// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** A parser under a fuzzer. An implementation is public, has a constructor without parameters, and is used by one thread. */
public interface FuzzTarget {

    /** The inputs that the fuzzer starts from. They are the same in each run. */
    List<byte[]> seeds() throws Exception;

    /** Throws unless the parser reads the input correctly, or rejects it in its documented way. */
    void check(byte[] input) throws Exception;

    /** The packages whose branches guide the fuzzer. Each further one makes it slower. */
    default List<String> packages() {
        return List.of(getClass().getPackageName());
    }

    /** Seeds in UTF-8. */
    static List<byte[]> utf8(String... seeds) {
        return Stream.of(seeds)
                .map(seed -> seed.getBytes(StandardCharsets.UTF_8))
                .toList();
    }
}
