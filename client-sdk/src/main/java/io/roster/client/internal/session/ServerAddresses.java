// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.roster.client.RosterException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The servers that the client can connect to: those that it was given, and the others of their cluster, which it learns
 * from a server. When a connection breaks, it tries those that it was given first: it may be unable to reach the others. Loop
 * only.
 */
final class ServerAddresses {
    private static final Logger log = LoggerFactory.getLogger(ServerAddresses.class);

    private final List<ServerAddress> given;
    private int nextGiven;
    private final RandomGenerator random;
    private List<ServerAddress> learned = List.of();

    /** Where this client begins with the learned ones, so that clients spread over them. */
    private int firstLearned;

    /** How many were tried since the last connection, or since the last round through all. */
    private int tried;

    ServerAddresses(List<ServerAddress> given, RandomGenerator random) {
        this.given = List.copyOf(given);
        this.nextGiven = random.nextInt(given.size());
        this.random = random;
    }

    ServerAddress next() {
        ServerAddress address;
        if (tried < given.size()) {
            address = given.get(nextGiven);
            nextGiven = (nextGiven + 1) % given.size();
        } else {
            address = learned.get((firstLearned + tried - given.size()) % learned.size());
        }
        tried = (tried + 1) % (given.size() + learned.size());
        return address;
    }

    /** The client is connected to a server, which knows these ones, each as host:port. */
    void connected(List<String> known) {
        learn(known);
        tried = 0;
    }

    /** The server of the present connection knows these ones now. */
    void learn(List<String> known) {
        List<ServerAddress> others = new ArrayList<>();
        for (String text : known) {
            try {
                ServerAddress address = ServerAddress.parse(text);
                if (!given.contains(address)) {
                    others.add(address);
                }
            } catch (RosterException malformed) {
                log.warn("ignoring an invalid member address from the server: {}", malformed.getMessage());
            }
        }
        learned = List.copyOf(others);
        firstLearned = learned.isEmpty() ? 0 : random.nextInt(learned.size());
        tried = Math.min(tried, given.size());
    }

    /** The connection has broken: the next addresses are those that the client was given. */
    void lost() {
        tried = 0;
    }

    boolean haveAnother() {
        return given.size() + learned.size() > 1;
    }
}
