// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.util.Random;

/** The seed of all integration tests with random values. */
public final class Seed {

    private static final String SETTING = System.getProperty("roster.seed", "1");

    /** {@code -Droster.seed} sets it: a number, or {@code random} for another one in each run. */
    public static final long VALUE =
            SETTING.equals("random") ? new Random().nextInt(1_000_000) : Long.parseLong(SETTING);

    private Seed() {}
}
