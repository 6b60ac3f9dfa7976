// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where the program of a client accepts connections, as far as the server has tried. Only a program that has accepted a
 * connection before can be found to have ended: it refuses the next one. Immutable.
 *
 * @param accepted the addresses that have accepted a connection, each with whether it kept that connection open
 */
public record Reachability(State state, Map<Address, Boolean> accepted) {

    /** For each state the object without addresses, which most clients share. */
    private static final Map<State, Reachability> EMPTY = Stream.of(State.values())
            .collect(Collectors.toUnmodifiableMap(state -> state, state -> new Reachability(state, Map.of())));

    static Reachability of(State state, Map<Address, Boolean> accepted) {
        return accepted.isEmpty() ? Objects.requireNonNull(EMPTY.get(state)) : new Reachability(state, accepted);
    }

    /**
     * An address to which the server connects.
     *
     * @param host an IP address or a host name
     */
    public record Address(String host, int port) {}

    /** What the server knows. */
    public enum State {
        /** The server has not connected to the client's instances yet. */
        UNTESTED,
        /** It is going to. */
        TESTING,
        KNOWN,
        /** They accept no connections, or there are too many to try all. The server does not connect to them again. */
        UNKNOWN
    }

    /** Whether an address has accepted a connection. */
    public boolean covers(String host, int port) {
        return !accepted.isEmpty() && accepted.containsKey(new Address(host, port));
    }
}
