// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.Client;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.Reachability.Address;
import io.roster.server.client.Reconnects;
import io.roster.server.client.RemoteClient;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.state.Finding;
import io.roster.server.loop.EventLoop;
import java.util.Map;

/**
 * Keeps the instances of a lost Nacos client while its program answers. Such a client cannot continue its session: it
 * connects as a new client, and registers again up to 30 s later. The same holds for the leases of a
 * {@linkplain Reconnects#isMemberSilent silent member}. Thread: any.
 *
 * @param loop the loop of {@code programs}
 * @param keptMs how long the instances stay at most
 */
record AnsweringPrograms(
        CheckedNetworks networks, EventLoop loop, ProgramProbes programs, long keptMs, Reconnects reconnects) {
    /** A program that ends meanwhile is removed after one to two times this time. */
    private static final int ASK_MS = 1_500;

    /** Releases the registrations of a lost client: at once, or when they need not stay any longer. */
    void release(Client client, Runnable release) {
        Map<Address, HealthCheck> addresses = isAwaited(client) ? ClientAddresses.of(client, networks) : null;
        if (addresses == null || addresses.isEmpty()) {
            release.run();
        } else {
            loop.run(() -> new Wait(client, addresses, release).askIn(LostInstances.SOCKETS_CLOSED_MS));
        }
    }

    /** Whether a client may still return, and no other client has registered all its instances again. */
    private boolean isAwaited(Client client) {
        boolean hasNoSession = client instanceof RemoteClient remote
                ? !remote.isLeased() && remote.session() == null
                : client instanceof ConnectionBasedClient stream && stream.session() == null;
        return ((hasNoSession && keptMs > 0) || mayBeatElsewhere(client))
                && client.registrations().stream().anyMatch(each -> !each.wasReplaced());
    }

    private boolean mayBeatElsewhere(Client client) {
        return client instanceof RemoteClient remote && remote.isLeased() && reconnects.isMemberSilent();
    }

    /** The wait for one client. Confined to the loop. */
    private final class Wait {
        private final Client client;
        private final Map<Address, HealthCheck> addresses;
        private final Runnable release;
        private EventLoop.Timer deadline;
        private int unanswered;
        private boolean isAlive;
        private boolean isOver;

        Wait(Client client, Map<Address, HealthCheck> addresses, Runnable release) {
            this.client = client;
            this.addresses = addresses;
            this.release = release;
            this.deadline = loop.after(keptMs, this::onDeadline);
        }

        private void onDeadline() {
            if (reconnects.isInMinority() || mayBeatElsewhere(client)) {
                deadline = loop.after(ASK_MS, this::onDeadline);
            } else {
                end();
            }
        }

        void askIn(long delayMs) {
            loop.after(delayMs, () -> {
                if (isOver || !isAwaited(client)) {
                    end();
                    return;
                }
                isAlive = false;
                unanswered = addresses.size();
                addresses.forEach((address, check) -> programs.ask(address, check, this::onAnswer));
            });
        }

        private void onAnswer(Finding finding) {
            isAlive |= finding == Finding.ALIVE;
            if (--unanswered > 0) {
                return;
            }
            if (isAlive) {
                // Clients that were lost together are asked at different times: otherwise only a sample would be.
                askIn(ASK_MS + Math.floorMod(client.id().hashCode() * 0x9E3779B9, ASK_MS));
            } else {
                end();
            }
        }

        private void end() {
            if (!isOver) {
                isOver = true;
                deadline.cancel();
                release.run();
            }
        }
    }
}
