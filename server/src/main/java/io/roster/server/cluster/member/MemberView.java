// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import io.roster.server.text.Text;
import java.util.List;

/**
 * What this server knows of a server of its cluster.
 *
 * @param name the address of its cluster port, {@code host:port}
 * @param stateMs how long it has been in this state
 * @param countsAsLost whether nothing waits for it any longer: an operator has said that it will not return, or this server has
 *     been part of a majority, and no member has reached it, for {@code partition-grace}
 * @param clients how many clients it has that have registered instances; 0 for this server
 * @param instances how many registrations these clients have
 * @param differentSettings settings that should have the same values as here, but do not
 */
public record MemberView(
        String name,
        State state,
        long stateMs,
        boolean countsAsLost,
        MemberInfo info,
        int clients,
        int instances,
        Replication replication,
        List<String> differentSettings) {

    /**
     * How well the member and this server know each other's registrations.
     *
     * @param lag how long a change on this server takes until it is visible on the member
     * @param waitingServices services with changes that were not sent to the member yet
     * @param repairs how often all registrations of the member were copied again because some were wrong
     * @param comparedMs how long ago they were last compared and found equal; -1 if they never were
     */
    public record Replication(Lag lag, int waitingServices, int repairs, long comparedMs) {

        public static final Replication NONE = new Replication(Lag.NONE, 0, 0, -1);
    }

    /**
     * A delay that is measured once a second.
     *
     * @param lastMs the last value
     * @param medianMs the median of the last minute
     * @param p99Ms 99 of 100 values of the last minute are not above it
     */
    public record Lag(long lastMs, long medianMs, long p99Ms) {

        public static final Lag NONE = new Lag(0, 0, 0);

        /** The worse values of both. */
        public Lag and(Lag other) {
            return new Lag(
                    Math.max(lastMs, other.lastMs), Math.max(medianMs, other.medianMs), Math.max(p99Ms, other.p99Ms));
        }
    }

    /** The connection between this server and the member. */
    public enum State {
        /** It is this server. */
        SELF,
        /** This server has all its registrations and receives each change. */
        CONNECTED,
        /** This server is receiving its registrations. */
        COPYING,
        /** It cannot be reached, but may still run. */
        LOST,
        /** It does not run: its cluster port refuses connections. */
        ENDED
    }

    /** Whether this server has all its registrations and receives each change. */
    public boolean isKnown() {
        return state == State.SELF || state == State.CONNECTED;
    }

    /** Whether clients can connect to it now. */
    public boolean isUsable() {
        return isKnown() && info.phase() == MemberInfo.Phase.SERVING && info.grpcPort() > 0;
    }

    /** The address of its gRPC port, {@code host:port}. */
    public String grpcAddress() {
        return Text.address(info.host(), info.grpcPort());
    }
}
