// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.eviction;

import io.roster.server.client.Absence;
import io.roster.server.client.Client;
import io.roster.server.client.ClientRegistration;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.EvictionRule.Cause;
import io.roster.server.client.EvictionRule.Kind;
import io.roster.server.client.EvictionRule.Missing;
import io.roster.server.client.EvictionRule.Ports;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.client.NacosLibraries;
import io.roster.server.client.RemoteClient;
import io.roster.server.client.RemoteClients;
import io.roster.server.client.Situation;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.state.Registration;
import io.roster.server.health.probe.ClientAddresses;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What this server knows of one absence of a client, in the terms of the rule. Confined to the loop of its owner. */
final class MissingClient {

    final Client client;
    final ClientAddresses addresses;
    final Absence absence;
    final Kind kind;

    /** For the log, if the client is evicted. */
    final String message;

    /** When this server began to watch it. */
    final long watchedMs;

    private final long graceMs;

    /** Null until it has been missing for long enough to count. */
    MassDisconnects.@Nullable Entry entry;

    /** The result of the last probe, or null before the first one. */
    @Nullable
    Ports ports;

    long portsSinceMs;

    /** {@link Long#MAX_VALUE} while a probe runs. */
    long nextProbeMs = Long.MIN_VALUE;

    /** Whether another service has taken one of its addresses. A mass disconnect then gives it no extra time. */
    boolean isTaken;

    /** Whether its instances were released. Self-preservation may still hold them. */
    boolean isEvicted;

    /** Whether it was restored or has failed to reconnect, and has not registered its instances again. */
    boolean isAwaited;

    MissingClient(Client client, ClientAddresses addresses, Absence absence, long graceMs, String message, long nowMs) {
        this.client = client;
        this.addresses = addresses;
        this.absence = absence;
        this.graceMs = graceMs;
        this.message = message;
        this.watchedMs = nowMs;
        this.isAwaited = absence.cause() == Cause.RESTORED
                || (client instanceof ConnectionBasedClient stream && stream.isReconnecting(nowMs));
        this.kind = kindOf(client);
    }

    private static Kind kindOf(Client client) {
        Kind nacos = NacosLibraries.returnsQuickly(client.library()) ? Kind.QUICK_NACOS : Kind.NACOS;
        if (client instanceof ConnectionBasedClient stream) {
            return stream.session() == null ? nacos : Kind.SESSION;
        }
        if (client instanceof RemoteClient remote && !remote.isLeased()) {
            return remote.session() == null ? nacos : Kind.SESSION;
        }
        return Kind.LEASE;
    }

    /** Whether another member has reported it. That member decides, and here it only counts toward a mass disconnect. */
    boolean isReported() {
        return client instanceof RemoteClient && absence.cause() != Cause.MEMBER_LOST;
    }

    /** Whether the client has returned, or has nothing left that this absence concerns. */
    boolean isOver(Situation member) {
        if (client.absence() != absence || client.registrationCount() == 0) {
            return true;
        }
        if (client instanceof IpPortBasedClient) {
            // From then on, the health check chain watches its leases.
            return !member.isStarting() || !Registration.of(client).stream().allMatch(Registration::isAwaitingReturn);
        }
        return absence.cause() == Cause.MEMBER_LOST && loss() == null && !client.isClosed();
    }

    /** Whether it gets the extra time of a mass disconnect. */
    boolean isMassDisconnect() {
        return !isTaken && entry != null && entry.isMassDisconnect();
    }

    boolean isReplaced() {
        return client.registrations().stream().allMatch(ClientRegistration::wasReplaced);
    }

    boolean hasAccepted() {
        return !client.reachability().accepted().isEmpty();
    }

    /** Whether a probe can change the verdict. A port that has never accepted a connection can only keep a client. */
    boolean needsProbe() {
        boolean mayBeKept = kind == Kind.SESSION ? isMassDisconnect() : !(client instanceof IpPortBasedClient);
        return hasAccepted() || (mayBeKept && ports != Ports.UNKNOWN);
    }

    /**
     * Describes the client to the rule.
     *
     * @param lease the timeouts of one of its leases, or null if it has a stream
     * @param isFixed whether an operator has ended its time
     * @param isAfterPause whether this server has just resumed from a pause
     */
    Missing describe(
            @Nullable HeartbeatLimits lease, boolean isFixed, boolean isAfterPause, boolean isReplaced, long nowMs) {
        RemoteClients.Loss loss = loss();
        long forMs = loss == null ? nowMs - absence.sinceMs() : loss.forMs();
        long leastMs = loss == null ? graceMs : loss.graceMs();
        long limitMs = isFixed ? 0 : Objects.requireNonNullElse(client.chosenGraceMs(), Long.MAX_VALUE);
        boolean isReconnecting = false;
        if (lease != null) {
            // Also if its heartbeats are not checked: without its member, nothing else would remove it.
            leastMs = Math.max(leastMs, Math.min(lease.timeoutMs(), lease.deleteMs()));
            limitMs = lease.deleteMs();
        } else if (client instanceof ConnectionBasedClient stream && absence.cause() == Cause.STREAM_BROKE) {
            isReconnecting = stream.isReconnecting(nowMs);
        }
        return new Missing(
                kind,
                absence.cause(),
                forMs,
                leastMs,
                limitMs,
                absence.verdict(),
                isAfterPause && !client.isClosed(),
                isReconnecting,
                isReplaced);
    }

    private RemoteClients.@Nullable Loss loss() {
        return client instanceof RemoteClient remote ? remote.home().loss() : null;
    }
}
