// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.Client;
import io.roster.server.client.ClientRegistration;
import io.roster.server.client.Reachability.Address;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.state.Registration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The addresses at which the program of a client may be asked whether it runs. Used by one thread. */
public final class ClientAddresses {

    /** A client with instances at more addresses may register them for other programs. */
    private static final int MOST = 3;

    private final Client client;
    private final CheckedNetworks networks;

    /** A missing client is checked twice a second, and nearly always has one host, which is then parsed only once. */
    private @Nullable String lastHost;

    private boolean isLastAllowed;

    public ClientAddresses(Client client, CheckedNetworks networks) {
        this.client = client;
        this.networks = networks;
    }

    Client client() {
        return client;
    }

    /**
     * The addresses to connect to, each with the health check that is used.
     *
     * @return null if there are too many, or one to which the server must not connect
     */
    @Nullable
    Map<Address, HealthCheck> present() {
        Map<Address, HealthCheck> checks = new LinkedHashMap<>(4);
        for (ClientRegistration registration : client.registrations()) {
            if (!(registration instanceof Registration claim)
                    || claim.instance().isPersistent()) {
                continue;
            }
            InstanceKey key = claim.instance().key();
            HealthCheck check = claim.crashCheck();
            boolean isNew = checks.putIfAbsent(new Address(key.ip(), check.portOf(key)), check) == null;
            if (!check.isSome() || (isNew && (checks.size() > MOST || !isAllowed(key.ip())))) {
                return null;
            }
        }
        return checks;
    }

    private boolean isAllowed(String host) {
        if (!host.equals(lastHost)) {
            isLastAllowed = networks.allows(host);
            lastHost = host;
        }
        return isLastAllowed;
    }
}
