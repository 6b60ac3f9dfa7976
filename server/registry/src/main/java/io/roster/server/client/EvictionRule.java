// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the instances of a missing client stay listed, in the five steps of {@code failures.md}. It is a pure
 * function. Self-preservation may still suspend the eviction of a client that has not crashed.
 *
 * @param nacosGraceMs the return time of a Nacos gRPC client
 * @param isNacosGraceSet whether an operator has set that time, which then applies to all Nacos clients
 * @param massDisconnectMs for each cause, the return time in a mass disconnect; 0 if the operator has asked for less
 * @param maxStartupMs the time after a restart beyond which no mass disconnect keeps a restored client
 */
public record EvictionRule(
        long nacosGraceMs, boolean isNacosGraceSet, Map<Cause, Long> massDisconnectMs, long maxStartupMs) {

    /** What the SDK asks for if its user has set nothing. */
    public static final long DEFAULT_GRACE_MS = 5_000;

    public static final EvictionRule DEFAULT = new EvictionRule(
            40_000,
            false,
            Map.of(Cause.STREAM_BROKE, 60_000L, Cause.MEMBER_LOST, 60_000L, Cause.RESTORED, 60_000L),
            600_000);

    /** A reconnect has succeeded when it has lasted for this time. That is well beyond the 12 s in which a silent client is noticed. */
    public static final long STEADY_MS = 30_000;

    /** A firewall's REJECT looks like a crash. A member needs up to 3 s to find out that it is in the minority. */
    private static final long MINORITY_KNOWN_MS = 3_500;

    /** Longer than a server needs to replace a silent connection to another member. */
    private static final long REPLICATION_MS = 15_000;

    /** The return time of the Nacos clients that {@link NacosLibraries#returnsQuickly return quickly}. */
    private static final long QUICK_NACOS_GRACE_MS = 20_000;

    /** The same after the loss of their member. One that only seems to have crashed must first ask them to move. */
    private static final long QUICK_NACOS_FAILOVER_MS = 35_000;

    /** The heartbeat timeout of Nacos. Clients with a longer one, such as Eureka's, also wait longer for a response. */
    private static final double USUAL_TIMEOUT_MS = 15_000;

    /** How a client returns. */
    public enum Kind {
        /** It resumes its session. */
        SESSION,
        /** It connects as a new client, and registers again up to 30 s later. */
        NACOS,
        /** The same within seconds. */
        QUICK_NACOS,
        /** It sends a heartbeat. */
        LEASE;

        public boolean isNacos() {
            return this == NACOS || this == QUICK_NACOS;
        }
    }

    /** Why a client is missing. */
    public enum Cause {
        STREAM_BROKE,
        MEMBER_LOST,
        RESTORED,
        NO_HEARTBEAT
    }

    /** What the last probe of a client's ports has shown. */
    public enum Ports {
        /** One of them accepts connections. This is also assumed until the first probe has a result. */
        ACCEPT,
        /** All accepted connections before, and refuse them now. */
        REFUSE,
        /** Anything else, also if the client is exempt from crash detection. */
        UNKNOWN
    }

    /** Why the instances stay or leave. */
    public enum Reason {
        CRASHED,
        STARTUP_GRACE,
        GRACE_PERIOD,
        PAUSE,
        MINORITY,
        RECONNECTING,
        REPLICATION_LATE,
        MEMBER_SILENT,
        LEASE_RUNNING,
        MASS_DISCONNECT,
        NACOS_GRACE,
        EXPIRED;

        public boolean removes() {
            return this == CRASHED || this == EXPIRED;
        }
    }

    /**
     * A missing client, or one of its leases.
     *
     * @param forMs how long it has been missing; {@link Long#MAX_VALUE} if it cannot return, as after ForgetMember
     * @param graceMs its grace period, that of its lost member, or its heartbeat timeout
     * @param limitMs the delete timeout of a lease. For a stream, the time beyond which no mass disconnect keeps it
     * @param previous the last verdict in this absence, or null before the first one
     * @param isAfterPause whether it may have left because this server was paused
     * @param isReconnecting whether it had only just returned after a restart or a failover
     * @param isReplaced whether other clients have registered all its instances since
     */
    public record Missing(
            Kind kind,
            Cause cause,
            long forMs,
            long graceMs,
            long limitMs,
            @Nullable Verdict previous,
            boolean isAfterPause,
            boolean isReconnecting,
            boolean isReplaced) {}

    /**
     * The decision.
     *
     * @param keepMs how much longer the reason holds; 0 if it holds as long as the situation does, or removes
     * @param heldMs how long the client had been missing when step 2 last held it. Its return time begins there
     */
    public record Verdict(Reason reason, long keepMs, long heldMs) {}

    /**
     * Returns the verdict of the first step that applies.
     *
     * @param isMassDisconnect whether the client gets the extra time of a mass disconnect
     * @param portsForMs how long the probes have shown this result
     */
    public Verdict decide(Situation member, Missing client, boolean isMassDisconnect, Ports ports, long portsForMs) {
        // Step 1: it has crashed.
        if (ports == Ports.REFUSE
                && (client.cause != Cause.MEMBER_LOST || (!member.isInMinority() && portsForMs >= MINORITY_KNOWN_MS))) {
            return new Verdict(Reason.CRASHED, 0, 0);
        }
        // Step 2: the server doubts itself. A running grace period is named first, because it has a known end.
        Reason hold = holdOf(member, client);
        long heldMs = hold == null ? heldBeforeMs(client) : client.forMs;
        if (client.forMs < client.graceMs && hold != Reason.STARTUP_GRACE) {
            return new Verdict(Reason.GRACE_PERIOD, client.graceMs - client.forMs, heldMs);
        }
        if (hold != null) {
            return new Verdict(hold, 0, heldMs);
        }
        // Step 3: it is replaced. The two steps after it need a port that accepts connections.
        if (client.isReplaced || ports != Ports.ACCEPT) {
            return new Verdict(Reason.EXPIRED, 0, heldMs);
        }
        // Step 4: its heartbeat may hang at a silent member.
        if (client.kind == Kind.LEASE && client.forMs < hangMs(member, client)) {
            return new Verdict(Reason.MEMBER_SILENT, 0, heldMs);
        }
        // Step 5: its return time may be longer than the grace period.
        long usedMs = client.forMs - heldMs;
        long massLeftMs = isMassDisconnect ? massDisconnectLeftMs(client, usedMs) : 0;
        long leftMs = returnMs(client) - usedMs;
        if (massLeftMs > Math.max(0, leftMs)) {
            return new Verdict(Reason.MASS_DISCONNECT, massLeftMs, heldMs);
        }
        if (leftMs > 0) {
            return new Verdict(client.kind.isNacos() ? Reason.NACOS_GRACE : Reason.LEASE_RUNNING, leftMs, heldMs);
        }
        return new Verdict(Reason.EXPIRED, 0, heldMs);
    }

    private static @Nullable Reason holdOf(Situation member, Missing client) {
        if (client.cause == Cause.RESTORED && member.isStarting()) {
            return Reason.STARTUP_GRACE;
        }
        if (client.isAfterPause && client.cause != Cause.MEMBER_LOST) {
            return Reason.PAUSE;
        }
        if (client.isReplaced) {
            // A Nacos client reconnects under a new ID each time, so its old IDs would pile up during a long hold.
            return null;
        }
        if (member.isInMinority() && client.forMs != Long.MAX_VALUE) {
            return Reason.MINORITY;
        }
        if (client.isReconnecting && member.expectsReconnects()) {
            return Reason.RECONNECTING;
        }
        boolean mayHaveMoved = client.cause == Cause.STREAM_BROKE
                && client.graceMs > 0
                && client.forMs < client.graceMs + REPLICATION_MS;
        return member.isReplicationLate() && mayHaveMoved ? Reason.REPLICATION_LATE : null;
    }

    /** The time of a lost member's clients can begin anew, and is then shorter than at the last hold. */
    private static long heldBeforeMs(Missing client) {
        return client.previous == null ? 0 : Math.min(client.previous.heldMs, client.forMs);
    }

    private static long hangMs(Situation member, Missing lease) {
        // The cast leaves Situation.WHILE_FROZEN as it is.
        return (long) (member.hangMs() * Math.max(1, lease.graceMs / USUAL_TIMEOUT_MS));
    }

    private long returnMs(Missing client) {
        long quickMs = client.cause == Cause.MEMBER_LOST ? QUICK_NACOS_FAILOVER_MS : QUICK_NACOS_GRACE_MS;
        return switch (client.kind) {
            case SESSION -> 0;
            case QUICK_NACOS -> isNacosGraceSet ? nacosGraceMs : quickMs;
            case NACOS -> nacosGraceMs;
            case LEASE -> client.limitMs;
        };
    }

    private long massDisconnectLeftMs(Missing client, long usedMs) {
        if (client.kind == Kind.LEASE || (client.kind.isNacos() && nacosGraceMs < DEFAULT.nacosGraceMs)) {
            return 0;
        }
        long limitMs = client.cause == Cause.RESTORED ? Math.min(client.limitMs, maxStartupMs) : client.limitMs;
        return Math.min(massDisconnectMs.getOrDefault(client.cause, 0L) - usedMs, limitMs - client.forMs);
    }
}
