// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.history;

import io.roster.bench.wire.Address;
import io.roster.bench.wire.Listed;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One entry of a history. Times are nanoseconds of one monotonic clock in the process that writes the history. A cause
 * is recorded before it happens, an effect after it was seen.
 */
public sealed interface Event {

    long atNs();

    /**
     * A run of the server begins and accepts connections. Its effects are not older than its launch; a warm run starts
     * with the stored state of the run before.
     */
    record ServerUp(long atNs, long launchedNs, long epoch, boolean isWarm) implements Event {}

    /**
     * The running server has reported that its startup grace is over. A history cannot tell when that is due, because
     * each connect, failed reconnect and process pause extends it, including those of subscribers.
     */
    record StartupGraceEnded(long atNs) implements Event {}

    /** The server is about to be killed. */
    record ServerDown(long atNs) implements Event {}

    /** The server process is about to be stopped. */
    record ServerPaused(long atNs) implements Event {}

    /** The server process continues. */
    record ServerResumed(long atNs) implements Event {}

    /**
     * A client that registers instances: the place whose faults it shares, what its registrations depend on, and its
     * grace period.
     */
    record ClientJoined(long atNs, String client, String place, Lifetime lifetime, long graceNs) implements Event {}

    /** A client is connected, perhaps after a fault. */
    record Reconnected(long atNs, String client) implements Event {}

    /**
     * A client is about to send an operation; without an instance it is a deregistration. Operations are numbered from
     * 1.
     */
    record Invoked(
            long atNs,
            int op,
            String client,
            String service,
            Address address,
            @Nullable Listed instance) implements Event {}

    /** The server has acknowledged an operation. Epoch and revision are 0 if the answer does not contain them. */
    record Acknowledged(long atNs, int op, long epoch, long revision) implements Event {}

    /** The server has rejected an operation, which never takes effect. */
    record Refused(long atNs, int op, String why) implements Event {}

    /** An operation has no answer: it may take effect at any time or never. */
    record Unanswered(long atNs, int op, String why) implements Event {}

    /**
     * A fault begins: the clients and subscribers of this place may lose their connections or receive messages late.
     */
    record FaultBegan(long atNs, String place, String fault) implements Event {}

    /** The fault has ended, and held data is delivered or dropped. */
    record FaultEnded(long atNs, String place) implements Event {}

    /** The stream of a client that does not reconnect has ended. */
    record StreamLost(long atNs, String client) implements Event {}

    /** A client is about to end. */
    record ClientLeft(long atNs, String client, Departure departure) implements Event {}

    /** A subscriber subscribes to a service. */
    record Subscribed(long atNs, String subscriber, String service, SubscriberKind kind) implements Event {}

    /** A subscriber ends. */
    record Unsubscribed(long atNs, String subscriber) implements Event {}

    /** A subscriber has received this list of a service. */
    record ListReceived(long atNs, String subscriber, String service, Listing listing) implements Event {}

    /** A subscriber has received a diff of a revision that it does not have. */
    record DiffMismatch(long atNs, String subscriber, String service, long fromRevision) implements Event {}

    /** A subscriber knows that its list may be out of date, and keeps showing this one. */
    record StaleListShown(long atNs, String subscriber, String service, List<Listed> instances) implements Event {}

    /** The server has answered a query for the list of a service. */
    record QueryAnswered(long atNs, long askedNs, String service, Listing listing) implements Event {}

    /**
     * A service with this many instances that may all be lost at once and return. Self-preservation keeps at least
     * {@code minListed} of them listed.
     */
    record PreservedService(long atNs, String service, int size, int minListed) implements Event {}

    /** A fault was injected. */
    record FaultInjected(long atNs, String kind, String target) implements Event {}

    /** Operations and faults have ended. */
    record FaultsStopped(long atNs) implements Event {}

    /** All subscribers have had the time to converge. */
    record ConvergenceDue(long atNs) implements Event {}

    /**
     * What the server still holds after all clients have ended.
     *
     * @param connections besides the one of this query
     * @param unfinishedBytes of partial messages
     */
    record Leftovers(long atNs, long clients, long claims, long subscriptions, long connections, long unfinishedBytes)
            implements Event {

        /** Whether nothing is left. */
        public boolean isEmpty() {
            return clients == 0 && claims == 0 && subscriptions == 0 && connections == 0 && unfinishedBytes == 0;
        }
    }
}
