// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.property;

import java.security.SecureRandom;

/**
 * A statement that is true for all values, tried with random ones. Each try has its own seed: the first one's, plus its number.
 *
 * <p>{@code -Droster.seed} sets the first seed: a number, or {@code random} for another one each time. {@code -Droster.tries}
 * multiplies the number of tries. To repeat a failure, set its seed.
 */
public final class Property {

    private static final String FIRST_SEED = System.getProperty("roster.seed", "1");
    private static final double TRIES = Double.parseDouble(System.getProperty("roster.tries", "1"));

    private Property() {}

    /** Throws whatever an assertion or the tested code throws. */
    @FunctionalInterface
    public interface Statement {
        void check(Generator values) throws Exception;
    }

    /** Fails if the statement fails for any of its tries; names the seed and the drawn values. */
    public static void check(int tries, Statement statement) {
        checkExactly((int) Math.ceil(tries * TRIES), statement);
    }

    /** Whether each run has other seeds. */
    public static boolean hasNewSeeds() {
        return FIRST_SEED.equals("random");
    }

    /** Like {@link #check}, but {@code -Droster.tries} has no effect. */
    public static void checkExactly(int tries, Statement statement) {
        check(firstSeed(), tries, statement);
    }

    /** The seed for a test that draws its values by itself; it must print it when it fails. */
    public static long firstSeed() {
        return hasNewSeeds() ? new SecureRandom().nextLong() : Long.parseLong(FIRST_SEED);
    }

    /** Tries a statement with a seed that has once found a fault. */
    public static void checkSeed(long seed, Statement statement) {
        check(seed, 1, statement);
    }

    private static void check(long first, int tries, Statement statement) {
        AcceptedShares shares = new AcceptedShares();
        for (int number = 0; number < tries; number++) {
            Generator values = new Generator(first + number, shares);
            try {
                statement.check(values);
            } catch (Exception | Error failure) {
                throw new AssertionError(
                        "try " + (number + 1) + " failed, repeat it with -Droster.seed=" + (first + number) + ": "
                                + failure + "\nvalues:\n  " + values.shown(),
                        failure);
            }
        }
        shares.check();
    }
}
