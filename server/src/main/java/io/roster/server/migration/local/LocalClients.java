// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.local;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.net.HostAndPort;
import io.roster.server.client.Client;
import io.roster.server.client.ClientManager;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.state.ListStates;
import io.roster.server.core.state.Registration;
import io.roster.server.migration.source.SourceLoad;
import io.roster.server.push.Fanouts;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The clients of this server, as a migration sees them. Thread: any. */
public final class LocalClients {

    private final ClientManager clients;
    private final Fanouts fanouts;
    private final ListeningClients listeners;
    private final ListStates lists;
    private final BiConsumer<String, HostAndPort> redirector;

    /** The redirector asks a Nacos client of this server, by its id, to connect to an address. */
    public LocalClients(
            ClientManager clients,
            Fanouts fanouts,
            ListeningClients listeners,
            ListStates lists,
            BiConsumer<String, HostAndPort> redirector) {
        this.clients = clients;
        this.fanouts = fanouts;
        this.listeners = listeners;
        this.lists = lists;
        this.redirector = redirector;
    }

    /** The clients that are connected to this server, or send heartbeats to it. */
    public Stream<Client> active() {
        return clients.after("").stream()
                .filter(client -> client instanceof IpPortBasedClient address
                        ? address.isEphemeral() && address.registrationCount() > 0 && !hasOnlyReplicas(client)
                        : client instanceof ConnectionBasedClient stream
                                && stream.disconnectedAtMs() == null
                                && !client.info().app().equals(SourceLoad.APP));
    }

    /** The namespaces in which each active client registers, subscribes or listens. Waits for the push loops. */
    public SetMultimap<Client, String> namespaces() {
        SetMultimap<Client, String> used = HashMultimap.create();
        SetMultimap<String, String> listened = listeners.namespacesByConnection();
        Blocking.await(fanouts.subscriptions((client, service) -> true))
                .forEach(each -> used.put(each.client(), each.service().namespace()));
        active().forEach(client -> {
            registrations(client)
                    .forEach(claim -> used.put(client, claim.service().namespace()));
            if (client instanceof ConnectionBasedClient) {
                used.putAll(client, listened.get(client.info().address()));
            }
        });
        return used;
    }

    private static boolean hasOnlyReplicas(Client client) {
        return registrations(client).allMatch(claim -> MigrationMarks.isCopy(claim.instance()));
    }

    public static Stream<Registration> registrations(Client client) {
        return client.registrations().stream()
                .filter(Registration.class::isInstance)
                .map(Registration.class::cast);
    }

    /** Asks a client to connect to another server, if it is connected to this one. */
    public void redirect(String id, String address) {
        if (clients.find(id) instanceof ConnectionBasedClient) {
            redirector.accept(id, HostAndPort.fromString(address));
        }
    }

    /** Whether some clients may not have returned since this server started. */
    public boolean mayMissInstances() {
        return lists.isIncomplete();
    }

    public ReplicaOwners newReplicaOwners(String origin, long nowMs) {
        return new ReplicaOwners(clients, origin, nowMs);
    }
}
