// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.roster.server.client.ClientConnection;
import io.roster.server.client.ClientHosts;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.core.model.Budget;
import io.roster.server.loop.EventLoop;
import io.roster.server.protocol.roster.call.OpenStreams;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The watches that were ended because a secret needs a new login. A client that cannot log in keeps running with the old
 * secret, so it stays a listener: until it watches again, or its session or its connection ends. Thread: any.
 */
public final class WithheldWatches {

    private static final long CHECK_MS = 1_000;

    /** For a client without a session on this server, because its connection may be a proxy's, and outlive it. */
    private static final long SHOWN_MS = TimeUnit.MINUTES.toMillis(10);

    private final ListeningClients clients;
    private final OpenStreams streams;

    /** Bounded by the memory for listeners, which each one keeps from its watch. */
    private final Map<Name, Ended> all = new ConcurrentHashMap<>();

    /** One process can have several connections, each with a watch of its own. */
    private record Name(ConfigClient client, String address, ConfigKey key) {}

    private static final class Ended implements ListeningClients.Waiter {
        private final WatchListener listener;
        private final Budget.Reservation memory;

        Ended(WatchListener listener, Budget.Reservation memory) {
            this.listener = listener;
            this.memory = memory;
        }

        @Override
        public void onChange(ConfigKey key) {}

        @Override
        public String protocol() {
            return "roster";
        }

        @Override
        public ClientHosts hosts() {
            return listener.client().hosts();
        }

        /** So a watch of the same client on another member replaces it, too. */
        @Override
        public boolean isAbsent() {
            return true;
        }

        @Override
        public ListeningClient describe(ConfigKey key, String md5) {
            return listener.describe(key).absent();
        }
    }

    public WithheldWatches(ListeningClients clients, OpenStreams streams) {
        this.clients = clients;
        this.streams = streams;
    }

    /**
     * Takes the place of a watch that is about to end. Called on its loop.
     *
     * @param address that of the connection
     */
    void add(
            ConfigKey key,
            WatchListener listener,
            Budget.Reservation memory,
            ClientConnection connection,
            String address,
            EventLoop loop) {
        Name name = new Name(listener.client(), address, key);
        Ended ended = new Ended(listener, memory);
        clients.add(key, ended, "");
        Ended replaced = all.put(name, ended);
        if (replaced != null) {
            release(key, replaced);
        }
        long untilMs = loop.nowMs() + SHOWN_MS;
        keepWhile(
                streams.hasSession(address)
                        ? () -> streams.hasSession(address)
                        : () -> connection.isOpen() && loop.nowMs() < untilMs,
                name,
                ended,
                loop);
    }

    private void keepWhile(BooleanSupplier mayRun, Name name, Ended ended, EventLoop loop) {
        if (all.get(name) == ended && mayRun.getAsBoolean()) {
            loop.after(CHECK_MS, () -> keepWhile(mayRun, name, ended, loop));
        } else if (all.remove(name, ended)) {
            release(name.key(), ended);
        }
    }

    /** A client has opened a watch. */
    void onWatch(ConfigClient client, String address, ConfigKey key) {
        Ended ended = all.remove(new Name(client, address, key));
        if (ended != null) {
            release(key, ended);
        }
    }

    private void release(ConfigKey key, Ended ended) {
        clients.remove(List.of(key), ended);
        ended.memory.end();
    }
}
