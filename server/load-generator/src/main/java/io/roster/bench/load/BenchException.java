// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.load;

/** A failed measurement. The message explains the reason to the user of the program. */
public final class BenchException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public BenchException(String problem) {
        super(problem);
    }

    public BenchException(String problem, Throwable cause) {
        super(problem, cause);
    }
}
