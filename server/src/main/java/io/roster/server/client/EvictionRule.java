// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import java.util.Map;

/**
 * Decides whether the instances of a missing client stay listed. It is a pure function, and the table in
 * {@code failures.md} is its test. Self-preservation may still suspend the eviction of a client that has not crashed.
 *
 * @param nacosGraceMs how long a Nacos client stays after its other times while its port accepts connections
 * @param outageMs for each cause, how long a client stays in an outage; 0 if the operator has asked for less
 */
public record EvictionRule(long nacosGraceMs, Map<Cause, Long> outageMs) {

    /** What the SDK asks for if its user has set nothing. Before 0.7, it did not say whether that was so. */
    public static final long DEFAULT_GRACE_MS = 5_000;

    public static final EvictionRule DEFAULT = new EvictionRule(
            40_000, Map.of(Cause.STREAM_BROKE, 60_000L, Cause.MEMBER_LOST, 60_000L, Cause.RESTORED, 60_000L));

    /** A reconnect has succeeded when it has lasted for this time. The server needs up to 25 s to notice a silent client. */
    public static final long STEADY_MS = 30_000;

    /** A firewall's REJECT looks like a crash. A member needs up to 3 s to find out that it is in the minority. */
    private static final long MINORITY_KNOWN_MS = 3_500;

    /** Longer than a server needs to replace a silent connection to another member. */
    private static final long REPLICATION_MS = 15_000;

    /** How a client returns. */
    public enum Kind {
        /** It resumes its session. */
        SESSION,
        /** It connects as a new client, and registers again up to 30 s later. */
        NACOS,
        /** It sends a heartbeat. */
        LEASE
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
        MINORITY,
        RECONNECTING,
        REPLICATION_LATE,
        MEMBER_SILENT,
        LEASE_RUNNING,
        OUTAGE,
        NACOS_GRACE,
        EXPIRED;

        public boolean removes() {
            return this == CRASHED || this == EXPIRED;
        }

        /** Whether the client has used up the times that apply without a probe. */
        public boolean isLate() {
            return compareTo(MEMBER_SILENT) >= 0;
        }
    }

    /**
     * A missing client, or one of its leases.
     *
     * @param forMs how long it has been missing; {@link Long#MAX_VALUE} if it cannot return, as after ForgetMember
     * @param graceMs its grace period, that of its lost member, or its heartbeat timeout
     * @param limitMs the time beyond which no outage keeps it: a grace period that a user has set, or a delete timeout
     * @param lateMs how long ago it first got a {@linkplain Reason#isLate late} verdict, or 0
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
        if (member.isInMinority() && !client.isReplaced && client.forMs != Long.MAX_VALUE) {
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
        return ports == Ports.ACCEPT && !client.isReplaced
                ? decideForRunning(member, client, isOutage)
                : new Verdict(Reason.EXPIRED, 0);
    }

    private Verdict decideForRunning(Situation member, Missing client, boolean isOutage) {
        if (client.kind == Kind.LEASE && member.isMemberSilent()) {
            return new Verdict(Reason.MEMBER_SILENT, 0);
        }
        if (client.kind == Kind.LEASE && client.cause != Cause.MEMBER_LOST && client.forMs < client.limitMs) {
            return new Verdict(Reason.LEASE_RUNNING, client.limitMs - client.forMs);
        }
        boolean isSetByOperator = client.kind == Kind.NACOS && nacosGraceMs != DEFAULT.nacosGraceMs;
        long leftMs = Math.min(outageMs.getOrDefault(client.cause, 0L), client.limitMs) - client.forMs;
        if (isOutage && !isSetByOperator && leftMs > 0) {
            return new Verdict(Reason.OUTAGE, leftMs);
        }
        if (client.kind == Kind.NACOS && client.lateMs < nacosGraceMs) {
            return new Verdict(Reason.NACOS_GRACE, nacosGraceMs - client.lateMs);
        }
        return new Verdict(Reason.EXPIRED, 0);
    }
}
