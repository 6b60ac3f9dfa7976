// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

/**
 * The address of an instance. No process listens there.
 *
 * @param ip an IPv4 address
 */
public record Address(String ip, int port) {

    private static final int HOSTS = 1_000_000;
    private static final int FIRST_PORT = 20_000;
    private static final int DISCARD_PORT = 9;

    /** An address on this machine, for instances to which a server connects in order to check them. */
    public static Address local(int number) {
        return new Address("127.100." + (100 + number / 100 % 100) + '.' + (100 + number % 100), DISCARD_PORT);
    }

    /**
     * The address with a given number. Different numbers give different addresses, and all texts have the same
     * length.
     */
    public static Address of(int number) {
        int host = number % HOSTS;
        return new Address(
                "10." + (100 + host / 10_000) + '.' + (100 + host / 100 % 100) + '.' + (100 + host % 100),
                FIRST_PORT + number / HOSTS);
    }
}
