// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.Reachability.Address;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.state.CheckedInstance;
import io.roster.server.core.state.Finding;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.loop.EventLoop;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Asks the instances of lost clients whether they still run: a crashed program refuses connections, so its instances need not
 * wait for the end of a grace period. Thread: any.
 *
 * @param loop the loop of {@code programs}
 * @param enabled whether health checks are switched on
 */
record LostInstances(CheckedNetworks networks, EventLoop loop, ProgramProbes programs, BooleanSupplier enabled) {

    /** The system closes the sockets of an ended program one after the other. */
    static final long SOCKETS_CLOSED_MS = 30;

    /**
     * The stream of a client has broken, and its grace period has begun.
     *
     * @param end ends the client unless it has returned
     */
    void onStreamLost(ConnectionBasedClient client, Runnable end) {
        if (!client.reachability().accepted().isEmpty() && enabled.getAsBoolean()) {
            loop.after(SOCKETS_CLOSED_MS, () -> ask(client, end));
        }
    }

    private void ask(ConnectionBasedClient client, Runnable end) {
        Map<Address, HealthCheck> addresses =
                client.disconnectedAtMs() == null ? null : ClientAddresses.of(client, networks);
        if (addresses == null
                || addresses.isEmpty()
                || !client.reachability().accepted().containsAll(addresses.keySet())) {
            return;
        }
        AtomicInteger running = new AtomicInteger(addresses.size());
        addresses.forEach((address, check) -> programs.ask(address, check, finding -> {
            if (finding == Finding.ENDED && running.decrementAndGet() == 0) {
                end.run();
            }
        }));
    }

    /** See {@link io.roster.server.core.state.SuspicionListener}. */
    boolean onSuspicion(RegistryShard shard, Registration claim) {
        InstanceKey key = claim.instance().key();
        if (!enabled.getAsBoolean()
                || claim.client().reachability().accepted().isEmpty()
                || !networks.allows(key.ip())) {
            return false;
        }
        CheckedInstance instance = shard.checked(claim.service(), key);
        HealthCheck check = instance == null ? HealthCheck.NONE : instance.checkIfLost();
        if (!check.isSome() || !claim.client().reachability().covers(key.ip(), check.portOf(key))) {
            return false;
        }

        programs.ask(
                new Address(key.ip(), check.portOf(key)),
                check,
                finding -> shard.loop().execute(() -> shard.resolveSuspicion(claim, finding)));
        return true;
    }
}
