// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;

/**
 * The clients that own instances kept alive by heartbeats: each instance belongs to its own address. The same address in
 * two namespaces is two clients, so that a client of one namespace cannot renew the leases of the other or use up its
 * limits.
 */
public final class AddressClients {

    private AddressClients() {}

    /**
     * The client of an instance's address, created if it does not exist. It belongs to the principal that registers the
     * instance.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if there are too many clients
     */
    public static IpPortBasedClient of(ClientManager clients, ClaimKey claim, ClientInfo info, long nowMs) {
        IpPortBasedClient client = of(clients, claim.clientId(), info, nowMs);
        clients.usages().assign(client, info.principal());
        return client;
    }

    /** The client of an address in the namespace of a service, created if it does not exist. */
    public static IpPortBasedClient of(
            ClientManager clients, ServiceName service, String ip, int port, ClientInfo info, long nowMs) {
        return of(clients, id(service, ip, port), info, nowMs);
    }

    private static IpPortBasedClient of(ClientManager clients, String id, ClientInfo info, long nowMs) {
        IpPortBasedClient client = clients.ipPort(id, info, nowMs);
        if (client == null) {
            throw clients.tooMany(info.principal());
        }
        return client;
    }

    /**
     * Whether heartbeats of a principal renew the lease of an instance. If another principal has registered the instance,
     * it must be registered again.
     *
     * @param principal the name of the principal, or empty
     */
    public static boolean mayRenew(ClientManager clients, ClaimKey claim, String principal) {
        Client client = clients.find(claim.clientId());
        if (client == null || principal.isEmpty()) {
            return true;
        }
        clients.usages().identify(client, principal);
        String owner = client.principal();
        return owner.isEmpty() || owner.equals(principal);
    }

    /** The registration of an instance by its own address. */
    public static ClaimKey claim(ServiceName service, InstanceKey key) {
        return new ClaimKey(id(service, key.ip(), key.port()), key);
    }

    /** The id of the client that owns the persistent instance with this key. */
    public static String persistentId(ServiceName service, InstanceKey key) {
        return IpPortBasedClient.idOfPersistent(key.ip(), key.port(), scope(service));
    }

    /** The id of the client of an address in the namespace of a service. */
    public static String id(ServiceName service, String ip, int port) {
        return IpPortBasedClient.idOf(ip, port, scope(service));
    }

    /** The scope of a service's clients; see {@link IpPortBasedClient#idOf}. */
    public static String scope(ServiceName service) {
        return service.namespace().equals(ServiceName.DEFAULT_NAMESPACE) ? "" : service.namespace();
    }
}
