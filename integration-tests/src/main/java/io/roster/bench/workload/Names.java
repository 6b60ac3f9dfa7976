// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The names of services and versions. All names of a kind have the same length, so that messages have the same
 * length, too. Each run uses other service names, because registrations with a lease outlive the client: a server
 * that is measured again may still have them.
 */
final class Names {

    /** Four hexadecimal digits that differ from run to run. */
    private static final String RUN =
            String.format(Locale.ROOT, "%04x", ThreadLocalRandom.current().nextInt(0x10000));

    private static final AtomicInteger LAST_VERSION = new AtomicInteger();

    private Names() {}

    /** A service whose registrations live as long as their streams. */
    static String service(int number) {
        return String.format(Locale.ROOT, "s%s-%06d", RUN, number);
    }

    /** A service whose registrations are kept alive by heartbeats. */
    static String leasedService(int number) {
        return String.format(Locale.ROOT, "b%s-%06d", RUN, number);
    }

    /** A service that only fills the server. */
    static String backgroundService(int number) {
        return String.format(Locale.ROOT, "f%s-%06d", RUN, number);
    }

    /** A version of 23 characters: with its key, 30 bytes of metadata. */
    static String longVersion(int number) {
        return String.format(Locale.ROOT, "release-%015d", number);
    }

    /** A version that no earlier call has returned. */
    static String newVersion() {
        return version(LAST_VERSION.incrementAndGet());
    }

    static String version(int number) {
        return String.format(Locale.ROOT, "%08d", Math.floorMod(number, 100_000_000));
    }
}
