// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.client.Absence.State;
import java.util.Map;

/**
 * Decides whether the instances of a missing client stay listed. It is a pure function, and the table in
 * {@code failures.md} is its test. Self-preservation may still suspend the eviction of a client that has not crashed.
 *
 * @param nacosGraceMs how long a Nacos client stays after its other times while its port accepts connections
 * @param isNacosGraceSet whether an operator has set that time, which then applies to all Nacos clients
 * @param outageMs for each cause, how long a client stays in an outage; 0 if the operator has asked for less
 */
public record EvictionRule(long nacosGraceMs, boolean isNacosGraceSet, Map<Cause, Long> outageMs) {

    /** What the SDK asks for if its user has set nothing. Before 0.7, it did not say whether that was so. */
    public static final long DEFAULT_GRACE_MS = 5_000;

    public static final EvictionRule DEFAULT = new EvictionRule(
            40_000, false, Map.of(Cause.STREAM_BROKE, 60_000L, Cause.MEMBER_LOST, 60_000L, Cause.RESTORED, 60_000L));

    /** A reconnect has succeeded when it has lasted for this time. The server needs up to 25 s to notice a silent client. */
    public static final long STEADY_MS = 30_000;

    /** A firewall's REJECT looks like a crash. A member needs up to 3 s to find out that it is in the minority. */
    private static final long MINORITY_KNOWN_MS = 3_500;

    /** Longer than a server needs to replace a silent connection to another member. */
    private static final long REPLICATION_MS = 15_000;

    /** The time for the Nacos clients that {@link NacosLibraries#returnsQuickly return quickly}. */
    private static final long QUICK_NACOS_GRACE_MS = 20_000;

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
        /** All accepted connections before, and refuse them now. Or another service has taken one of them. */
        REFUSE,
        /** Anything else, also if the client is exempt from crash detection. */
        UNKNOWN
    }

    /** Why the instances stay or leave. */
    public enum Reason {
        CRASHED(State.EVICTED),
        STARTUP_GRACE(State.AWAITED),
        GRACE_PERIOD(State.AWAITED),
        PAUSE(State.AWAITED),
        MINORITY(State.AWAITED),
        RECONNECTING(State.AWAITED),
        REPLICATION_LATE(State.AWAITED),
        MEMBER_SILENT(State.RUNNING),
        LEASE_RUNNING(State.RUNNING),
        OUTAGE(State.RUNNING),
        NACOS_GRACE(State.RUNNING),
        EXPIRED(State.EVICTED);

        private final State state;

        Reason(State state) {
            this.state = state;
        }

        /** The state of an absence with this reason. */
        public State state() {
            return state;
        }

        public boolean removes() {
            return state == State.EVICTED;
        }
    }

    /**
     * A missing client, or one of its leases.
     *
     * @param forMs how long it has been missing; {@link Long#MAX_VALUE} if it cannot return, as after ForgetMember
     * @param graceMs its grace period, that of its lost member, or its heartbeat timeout
     * @param limitMs the time beyond which no outage keeps it: a short grace period that a user has set, or a delete
     *     timeout
     * @param lateMs see {@link Absence#lateMs}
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
            long lateMs,
            boolean isAfterPause,
            boolean isReconnecting,
            boolean isReplaced) {}

    /**
     * The decision.
     *
     * @param keepMs how much longer the reason holds; 0 if it holds as long as the situation does, or removes
     */
    public record Verdict(Reason reason, long keepMs) {}

    /**
     * Returns the first reason that applies.
     *
     * @param isOutage whether other processes went missing with the client, and one of its services lost most instances
     * @param portsForMs how long the probes have shown this result
     */
    public Verdict decide(Situation member, Missing client, boolean isOutage, Ports ports, long portsForMs) {
        if (ports == Ports.REFUSE
                && (client.cause != Cause.MEMBER_LOST || (!member.isInMinority() && portsForMs >= MINORITY_KNOWN_MS))) {
            return new Verdict(Reason.CRASHED, 0);
        }
        if (client.cause == Cause.RESTORED && member.isStarting()) {
            return new Verdict(Reason.STARTUP_GRACE, 0);
        }
        long leftMs = client.graceMs - client.forMs;
        if (leftMs > 0) {
            return new Verdict(Reason.GRACE_PERIOD, leftMs);
        }
        if (client.isAfterPause && client.cause != Cause.MEMBER_LOST) {
            return new Verdict(Reason.PAUSE, 0);
        }
        if (client.isReplaced) {
            return new Verdict(Reason.EXPIRED, 0);
        }
        if (member.isInMinority() && client.forMs != Long.MAX_VALUE) {
            return new Verdict(Reason.MINORITY, 0);
        }
        if (client.isReconnecting && member.expectsReconnects()) {
            return new Verdict(Reason.RECONNECTING, 0);
        }
        if (member.isReplicationLate()
                && client.cause == Cause.STREAM_BROKE
                && client.graceMs > 0
                && leftMs + REPLICATION_MS > 0) {
            return new Verdict(Reason.REPLICATION_LATE, leftMs + REPLICATION_MS);
        }
        return ports == Ports.ACCEPT ? decideForRunning(member, client, isOutage) : new Verdict(Reason.EXPIRED, 0);
    }

    private Verdict decideForRunning(Situation member, Missing client, boolean isOutage) {
        if (client.kind == Kind.LEASE && member.hangMs() == Situation.WHILE_FROZEN) {
            return new Verdict(Reason.MEMBER_SILENT, 0);
        }
        long hangMs = (long) (member.hangMs() * Math.max(1, client.graceMs / USUAL_TIMEOUT_MS));
        if (client.kind == Kind.LEASE && client.forMs < hangMs) {
            return new Verdict(Reason.MEMBER_SILENT, hangMs - client.forMs);
        }
        if (client.kind == Kind.LEASE && client.cause != Cause.MEMBER_LOST && client.forMs < client.limitMs) {
            return new Verdict(Reason.LEASE_RUNNING, client.limitMs - client.forMs);
        }
        boolean isShortened = client.kind.isNacos() && nacosGraceMs < DEFAULT.nacosGraceMs;
        long leftMs = Math.min(outageMs.getOrDefault(client.cause, 0L), client.limitMs) - client.forMs;
        if (isOutage && !isShortened && leftMs > 0) {
            return new Verdict(Reason.OUTAGE, leftMs);
        }
        if (client.kind.isNacos() && client.lateMs < returnMs(client)) {
            return new Verdict(Reason.NACOS_GRACE, returnMs(client) - client.lateMs);
        }
        return new Verdict(Reason.EXPIRED, 0);
    }

    /** The time of a Nacos client after its grace period. For a quick one, the grace period of a partition is enough. */
    private long returnMs(Missing client) {
        if (client.kind == Kind.NACOS || isNacosGraceSet) {
            return nacosGraceMs;
        }
        boolean hadLongGrace = client.cause == Cause.MEMBER_LOST && client.forMs - client.lateMs >= nacosGraceMs;
        return hadLongGrace ? 0 : QUICK_NACOS_GRACE_MS;
    }
}
